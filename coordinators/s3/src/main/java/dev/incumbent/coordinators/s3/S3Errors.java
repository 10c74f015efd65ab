package dev.incumbent.coordinators.s3;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.internal.Causes;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.http.SdkHttpResponse;

/** Translates the SDK's exceptions into "not applied" and "unknown". */
final class S3Errors {
  private static final Duration THROTTLE_PAUSE = Duration.ofSeconds(1);
  private static final Set<String> BAD_LOGIN = Set.of("ExpiredToken", "InvalidToken");
  private static final Set<String> WRONG_REGION =
      Set.of("PermanentRedirect", "AuthorizationHeaderMalformed");

  /** AWS reports a key that is pending deletion as an invalid state. The last code is MinIO's. */
  private static final String UNUSABLE_KEY =
      "KMS\\.(NotFound|Disabled|KMSInvalidState|InvalidKeyUsage)Exception|kms:KeyNotFound";

  private S3Errors() {}

  /** Returns S3's error code, such as {@code NoSuchKey}; empty if the response has none. */
  static String code(AwsServiceException e) {
    return Optional.ofNullable(e.awsErrorDetails()).map(AwsErrorDetails::errorCode).orElse("");
  }

  static Optional<SdkHttpResponse> findResponse(RuntimeException e) {
    return e instanceof AwsServiceException response
        ? Optional.ofNullable(response.awsErrorDetails()).map(AwsErrorDetails::sdkHttpResponse)
        : Optional.empty();
  }

  static boolean isFromMinio(AwsServiceException e) {
    return findResponse(e)
        .filter(it -> it.firstMatchingHeader("Server").orElse("").startsWith("MinIO"))
        .isPresent();
  }

  /**
   * Returns the exception to throw for a failed request.
   *
   * @param request such as "GET s3://bucket/key"
   * @param isWrite whether the request may have changed an object
   */
  static IncumbentException translate(String request, boolean isWrite, RuntimeException e) {
    if (e instanceof AwsServiceException response) {
      return ofResponse(request, isWrite, response);
    }
    for (Throwable cause : Causes.chain(e)) {
      if (cause instanceof IncumbentException known) {
        return known;
      }
    }
    Throwable root = Causes.root(e);
    String why = Objects.toString(root.getMessage(), root.getClass().getSimpleName());
    if (root instanceof UnknownHostException) {
      why = "unknown host " + why;
    } else if (e instanceof ApiCallTimeoutException) {
      why = "no response in time";
    }
    boolean unsent = root instanceof ConnectException || root instanceof UnknownHostException;
    return failed(request + " failed: " + why, isWrite && !unsent, e);
  }

  private static IncumbentException ofResponse(
      String request, boolean isWrite, AwsServiceException e) {
    int status = e.statusCode();
    String code = code(e);
    // Omit the server's message, which can contain the signed request and its session token.
    String message =
        (request + " failed with HTTP " + status + " " + code.replaceAll("\\W", "")).strip();
    if (status == 401 || status == 403 || BAD_LOGIN.contains(code)) {
      String policy = isWrite ? ". If the bucket demands encryption, set sse in the URI" : "";
      return new StoreDeniedException(
          message + ": check the credentials, their privileges and this host's clock" + policy);
    }
    if (code.matches(UNUSABLE_KEY)) {
      return new StoreDeniedException(
          message + ": restore or enable the KMS key, or correct kms-key");
    }
    if (status == 301 || WRONG_REGION.contains(code)) {
      return new StoreDeniedException(message + ": specify the bucket's region");
    }
    if (code.equals("NoSuchBucket")) {
      return new StoreDeniedException(message + ": create the bucket, or correct its name");
    }
    if (status == 501) {
      return new StoreDeniedException(
          message + ": use a server that supports conditional writes, and sse if the URI sets it");
    }
    // Some servers also send SlowDown after a write that reached only some of their disks.
    // RequestTimeout means that the body arrived too slowly, and was discarded.
    if (status == 429
        || (status == 400 && code.equals("RequestTimeout"))
        || (!isWrite && code.startsWith("SlowDown"))) {
      return new StoreThrottledException(message, THROTTLE_PAUSE);
    }
    // Ceph sends 408 when it stops waiting for a write that may still succeed.
    return failed(message, isWrite && (status >= 500 || status < 300 || status == 408), e);
  }

  static IncumbentException failed(String message, boolean unknown, Throwable cause) {
    return unknown
        ? unknown(message, cause)
        : new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message), cause);
  }

  static OutcomeUnknownException unknown(String why, Throwable cause) {
    String message = "the outcome of the write is unknown: " + why;
    return new OutcomeUnknownException(Failure.of(FailureCode.OUTCOME_UNKNOWN, message), cause);
  }
}
