package dev.incumbent.coordinators.s3;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Reloading;
import dev.incumbent.spi.Secrets;
import dev.incumbent.spi.UriSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/**
 * A parsed {@code s3://} URI. It is public only for the S3 fence, and is not a supported API.
 *
 * @param path a key or a key prefix, without a slash at either end; empty if the URI has none
 * @param endpoint empty for AWS
 * @param credentials follows rotated files; empty to use the SDK's default chain
 * @param putHeaders the headers that request server-side encryption; empty for the bucket's default
 */
@ApiStatus.Internal
public record S3Address(
    String bucket,
    String path,
    String region,
    Optional<URI> endpoint,
    Optional<AwsCredentialsProvider> credentials,
    Map<String, String> putHeaders) {
  private static final Pattern FORM = Pattern.compile("s3://([^/?#]*)/?([^?#]*?)/?(?:\\?([^#]*))?");
  private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
  private static final Pattern REGION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]{0,62}");
  private static final String SSE = "x-amz-server-side-encryption";

  /** Leaves room for an election's name in a key of 1,024 bytes. */
  private static final int MAX_PATH_BYTES = 700;

  /**
   * Parses the URI, and takes what it omits from the environment.
   *
   * @throws IllegalArgumentException if it is invalid; the message contains no secret
   */
  public static S3Address of(CoordinatorUri uri, Map<String, String> environment) {
    var _ = uri.toUri("S3 URI");
    Matcher form = FORM.matcher(uri.withoutUserInfo());
    if (!form.matches()) {
      throw invalid(uri, "expected s3://BUCKET/PATH[?region=REGION][&endpoint=URL]");
    }
    if (!BUCKET.matcher(form.group(1)).matches()) {
      throw invalid(
          uri,
          "it must start with a bucket name of 3 to 63 lowercase letters, digits, '.' and '-'."
              + " Specify a server with ?endpoint=URL");
    }
    String path = CoordinatorUri.decode(form.group(2));
    if (!path.isEmpty() && !isPlainPath(path)) {
      throw invalid(
          uri,
          "its path must have at most %s bytes, no control character, and no empty, '.' or '..' part"
              .formatted(MAX_PATH_BYTES));
    }
    Map<String, String> options =
        UriSettings.parse(
            form.group(3), why -> invalid(uri, why), "region", "endpoint", "sse", "kms-key");
    Optional<URI> endpoint =
        Optional.ofNullable(options.get("endpoint")).map(it -> endpoint(uri, it));
    String region =
        Optional.ofNullable(options.get("region"))
            .or(() -> variable(environment, "AWS_REGION"))
            .or(() -> variable(environment, "AWS_DEFAULT_REGION"))
            .or(() -> endpoint.map(_ -> "us-east-1"))
            .orElseThrow(
                () -> invalid(uri, "it has no region. Add ?region=REGION, or set AWS_REGION"));
    if (!REGION.matcher(region).matches()) {
      throw invalid(uri, "its region must be a name such as eu-west-1");
    }
    List<String> files =
        Stream.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN")
            .map(name -> environment.getOrDefault(name + "_FILE", ""))
            .toList();
    var keys = new Reloading<>(files, () -> credentials(uri, environment));
    Optional<AwsCredentialsProvider> provider =
        keys.get().map(first -> () -> keys.get().orElse(first));
    return new S3Address(form.group(1), path, region, endpoint, provider, encryption(uri, options));
  }

  private static Map<String, String> encryption(CoordinatorUri uri, Map<String, String> options) {
    String sse = options.getOrDefault("sse", "aws:kms");
    String key = options.get("kms-key");
    if (!sse.matches("AES256|aws:kms|aws:kms:dsse")) {
      throw invalid(uri, "its sse must be AES256, aws:kms or aws:kms:dsse");
    }
    if (key == null) {
      return options.containsKey("sse") ? Map.of(SSE, sse) : Map.of();
    }
    if (sse.equals("AES256")) {
      throw invalid(uri, "sse=AES256 uses no KMS key. Remove kms-key, or use sse=aws:kms");
    }
    if (!key.matches("[\\w:/.-]{1,2048}")) {
      throw invalid(uri, "its kms-key must be the id, alias or ARN of a KMS key");
    }
    return Map.of(SSE, sse, SSE + "-aws-kms-key-id", key);
  }

  /** Servers and proxies normalize other paths, so two different keys could be one object. */
  private static boolean isPlainPath(String path) {
    return path.getBytes(StandardCharsets.UTF_8).length <= MAX_PATH_BYTES
        && path.chars().noneMatch(Character::isISOControl)
        && Stream.of(path.split("/", -1)).noneMatch(part -> part.matches("\\.{0,2}"));
  }

  private static URI endpoint(CoordinatorUri uri, String text) {
    String expected = "its endpoint must be http://HOST[:PORT] or https://HOST[:PORT]";
    try {
      URI endpoint = new URI(text);
      if (!text.matches("https?://[^@?#]+")
          || endpoint.getHost() == null
          || endpoint.getPort() > 65_535) {
        throw invalid(uri, expected);
      }
      return endpoint;
    } catch (URISyntaxException _) {
      // Omit the cause, which contains the input.
      throw invalid(uri, expected);
    }
  }

  private static Optional<AwsCredentials> credentials(
      CoordinatorUri uri, Map<String, String> environment) {
    Optional<CoordinatorUri.UserInfo> login = uri.userInfo();
    Optional<String> id =
        login
            .map(CoordinatorUri.UserInfo::user)
            .or(() -> Secrets.fromEnvironment("AWS_ACCESS_KEY_ID", environment));
    if (id.isEmpty()) {
      return Optional.empty();
    }
    String secret =
        login
            .flatMap(CoordinatorUri.UserInfo::password)
            .or(() -> Secrets.fromEnvironment("AWS_SECRET_ACCESS_KEY", environment))
            .orElse("");
    if (id.get().isBlank() || secret.isBlank()) {
      throw invalid(
          uri, "its credentials are incomplete. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }
    return Optional.of(
        Secrets.fromEnvironment("AWS_SESSION_TOKEN", environment)
            .filter(_ -> login.isEmpty())
            .<AwsCredentials>map(token -> AwsSessionCredentials.create(id.get(), secret, token))
            .orElseGet(() -> AwsBasicCredentials.create(id.get(), secret)));
  }

  private static Optional<String> variable(Map<String, String> environment, String name) {
    return Optional.ofNullable(environment.get(name)).filter(it -> !it.isEmpty());
  }

  private static IllegalArgumentException invalid(CoordinatorUri uri, String why) {
    return new IllegalArgumentException("S3 URI '" + uri + "' is invalid: " + why);
  }

  /** Returns the bucket and path, without credentials. */
  @Override
  public String toString() {
    return "s3://" + bucket + (path.isEmpty() ? "" : "/" + path);
  }
}
