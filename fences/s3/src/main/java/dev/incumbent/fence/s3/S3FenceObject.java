package dev.incumbent.fence.s3;

import dev.incumbent.coordinators.s3.S3Bucket;
import dev.incumbent.coordinators.s3.S3Conditions;
import dev.incumbent.coordinators.s3.S3Document;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.internal.RefusedLogin;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The object that holds both the fence's record and the content, so that one {@code If-Match}
 * covers the check and the write. Thread-safe.
 */
final class S3FenceObject {
  /** A conflict means that another write succeeded, so only a flood of writes reaches this. */
  static final int MAX_ATTEMPTS = 100;

  /** S3 fails a small share of all requests with 500 or 503, and the SDK's retries are off. */
  private static final int MAX_READS = 3;

  /** Conflicts in a row although the object is unchanged, which AWS reports only in a race. */
  private static final int MAX_FALSE_CONFLICTS = 7;

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
  private static final String KIND = "incumbent-fence/1";

  /** How much of the object to download. */
  enum Part {
    HEADER(S3Document.MAX_HEADER_BYTES),
    ALL(S3Document.MAX_HEADER_BYTES + S3Fence.MAX_CONTENT_BYTES);

    private final int maxBytes;

    Part(int maxBytes) {
      this.maxBytes = maxBytes;
    }
  }

  /** The object as it was read. Its content is complete only if {@link Part#ALL} was read. */
  record Version(String etag, FenceState state, S3Document document) {}

  private final S3Bucket bucket;
  private final S3Conditions conditions;
  private final String key;
  private final Duration timeout;

  S3FenceObject(S3Bucket bucket, String key, Duration timeout) {
    this.bucket = bucket;
    this.conditions = new S3Conditions(bucket, key.substring(0, key.lastIndexOf('/') + 1));
    this.key = key;
    this.timeout = timeout;
  }

  String uri() {
    return bucket.uriOf(key);
  }

  Duration timeout() {
    return timeout;
  }

  static S3Document document(FenceState state, byte[] content) {
    return S3Document.of(
        KIND,
        Map.of(
            "cluster", state.space().cluster(),
            "election", state.space().election().value(),
            "token", Long.toString(state.token()),
            "grant", state.grant()),
        content);
  }

  Optional<Version> find(Part part, Duration timeLeft) {
    long startNanos = System.nanoTime();
    Supplier<Duration> left = () -> limit(timeLeft).minusNanos(System.nanoTime() - startNanos);
    for (int attempt = 1; ; attempt++) {
      try {
        return rejectingDenials(() -> bucket.get(key, part.maxBytes, left.get())).map(this::parse);
      } catch (UnavailableException e) {
        if (attempt == MAX_READS || left.get().compareTo(RETRY_PAUSE.multipliedBy(2)) < 0) {
          throw e;
        }
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  Version require(Part part, Duration timeLeft) {
    String remedy = "create it with 'incumbent fence create' or S3Fence.create";
    return find(part, timeLeft)
        .orElseThrow(() -> FenceState.missing(uri(), "object", remedy).toException());
  }

  private Version parse(S3Bucket.Download object) {
    try {
      S3Document document = object.parse(KIND);
      TokenSpace space =
          new TokenSpace(document.field("cluster"), new ElectionName(document.field("election")));
      long token = Long.parseLong(document.field("token"));
      FenceState state =
          new FenceState(uri(), space, token, document.field("grant"), Optional.empty());
      return new Version(object.etag(), state, document);
    } catch (IllegalArgumentException e) {
      String message =
          "%s is not a fence (%s): choose another key, or restore the object if a write bypassed"
              + " the fence";
      throw Failure.of(FailureCode.REJECTED, message.formatted(uri(), e.getMessage()))
          .toException();
    }
  }

  /** Rejects a server that ignores the conditions of writes. */
  void verifyServer(Supplier<Duration> timeLeft) {
    var unused =
        rejectingDenials(
            () -> {
              conditions.verify(() -> limit(timeLeft.get()));
              return true;
            });
  }

  /** Returns false if the object exists, or is being created. */
  boolean create(S3Document document) {
    verifyServer(this::timeout);
    return rejectingDenials(() -> conditions.put(key, Optional.empty(), document, this::timeout));
  }

  /**
   * Reads the object, decides, and writes conditionally. It starts again after a conflict.
   *
   * @param timeLeft called before each request; throws if no time is left
   * @param decision returns the new object, or empty to leave it unchanged, or throws
   * @return the version on which the last decision was based
   */
  Version change(
      Part part, Supplier<Duration> timeLeft, Function<Version, Optional<S3Document>> decision) {
    Version current = require(part, timeLeft.get());
    int falseConflicts = 0;
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Optional<S3Document> next = decision.apply(current);
      if (next.isEmpty() || replace(current, next.get(), timeLeft)) {
        return current;
      }
      Version winner = require(part, timeLeft.get());
      // A proxy that repeats a PUT turns its success into a conflict.
      if (next.get().isSameWriteAs(winner.document())) {
        return current;
      }
      falseConflicts = winner.etag().equals(current.etag()) ? falseConflicts + 1 : 0;
      backOff(falseConflicts);
      current = winner;
    }
    throw contended();
  }

  private void backOff(int falseConflicts) {
    if (falseConflicts == MAX_FALSE_CONFLICTS) {
      String message =
          "%s was not changed, because the server rejects If-Match with the object's current ETag:"
              + " use a server that supports conditional writes";
      throw Failure.of(FailureCode.UNAVAILABLE, message.formatted(uri())).toException();
    }
    LockSupport.parkNanos(RETRY_PAUSE.toNanos() * falseConflicts);
  }

  /**
   * Returns false after a conflict. A PUT whose outcome is unknown is sent once more with the same
   * condition, so at most one of the two is applied. A conflict then proves nothing.
   */
  private boolean replace(Version current, S3Document next, Supplier<Duration> timeLeft) {
    Optional<String> etag = Optional.of(current.etag());
    Supplier<Boolean> put = () -> conditions.put(key, etag, next, () -> limit(timeLeft.get()));
    try {
      return rejectingDenials(put);
    } catch (OutcomeUnknownException unknown) {
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      try {
        if (put.get() || next.isSameWriteAs(require(Part.HEADER, timeLeft.get()).document())) {
          return true;
        }
      } catch (IncumbentException e) {
        // The first PUT may still have been applied.
      }
      throw unknown;
    }
  }

  IncumbentException contended() {
    String message =
        "%s was not changed, because other writers replaced it first %s times: write less often";
    return Failure.of(FailureCode.UNAVAILABLE, message.formatted(uri(), MAX_ATTEMPTS))
        .toException();
  }

  private Duration limit(Duration timeLeft) {
    return timeLeft.compareTo(timeout) < 0 ? timeLeft : timeout;
  }

  private static <T> T rejectingDenials(Supplier<T> request) {
    try {
      return request.get();
    } catch (StoreDeniedException e) {
      throw new RejectedException(RefusedLogin.rejection(e.failure().message(), true));
    }
  }

  void close() {
    bucket.close();
  }
}
