package dev.incumbent.coordinators.dynamodb;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.UriSettings;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * A validated {@code dynamodb:} URI.
 *
 * @param prefix the value of the partition key
 * @param credentials empty for the SDK's default chain
 */
record DynamoAddress(
    String table,
    String prefix,
    String region,
    Optional<URI> endpoint,
    Optional<AwsCredentialsProvider> credentials) {
  private static final Pattern FORM =
      Pattern.compile(
          "dynamodb://(?<table>[\\w.-]{3,255})"
              + "(?:/(?<prefix>[\\w.-][\\w./-]{0,254}?)?/?)?(?:\\?(?<query>[^#]*))?");
  private static final Pattern ENDPOINT =
      Pattern.compile("https?://(?:[a-zA-Z0-9.-]+|\\[[\\p{XDigit}:]+])(?::\\d{1,5})?/?");

  /**
   * @throws IllegalArgumentException if the URI is invalid, or no region is set
   */
  static DynamoAddress of(URI typed, Map<String, String> environment) {
    CoordinatorUri uri = CoordinatorUri.of(typed.toString());
    Matcher form = FORM.matcher(uri.withoutUserInfo());
    if (!form.matches()) {
      throw invalid(uri, "has no valid table name, or an invalid prefix");
    }
    Map<String, String> options =
        UriSettings.parse(
            form.group("query"),
            why -> invalid(uri, "is invalid (" + why + ")"),
            "region",
            "endpoint");
    String region = options.getOrDefault("region", environment.getOrDefault("AWS_REGION", ""));
    if (!region.matches("[a-z0-9]+(-[a-z0-9]+)*")) {
      throw invalid(uri, "has no valid region, as an option or in $AWS_REGION");
    }
    Optional<String> endpoint = Optional.ofNullable(options.get("endpoint"));
    if (endpoint.filter(it -> !isEndpoint(it)).isPresent()) {
      throw invalid(uri, "has an endpoint that is not http[s]://HOST[:PORT]");
    }
    return new DynamoAddress(
        form.group("table"),
        Objects.toString(form.group("prefix"), "incumbent"),
        region,
        endpoint.map(URI::create),
        uri.userInfo().map(login -> credentials(uri, login)));
  }

  private static boolean isEndpoint(String text) {
    return ENDPOINT.matcher(text).matches()
        && URI.create(text).getHost() != null
        && URI.create(text).getPort() <= 0xffff;
  }

  private static AwsCredentialsProvider credentials(
      CoordinatorUri uri, CoordinatorUri.UserInfo login) {
    String secret = login.password().orElse("");
    if (!login.user().matches("[!-~]+") || secret.isBlank()) {
      throw invalid(uri, "has a login that is not KEY:SECRET");
    }
    return StaticCredentialsProvider.create(AwsBasicCredentials.create(login.user(), secret));
  }

  private static IllegalArgumentException invalid(CoordinatorUri uri, String problem) {
    return new IllegalArgumentException(
        "coordinator '%s' %s: expected dynamodb://TABLE[/PREFIX]?region=REGION[&endpoint=URL]"
            .formatted(uri, problem));
  }

  /** Returns the location for messages. It contains no secret. */
  String label() {
    return "dynamodb://" + table + "/" + prefix;
  }

  /** Returns the shell command that creates the table. Only the endpoint needs quoting. */
  String createCommand() {
    return ("aws dynamodb create-table --table-name %s --region %s%s --billing-mode PAY_PER_REQUEST"
            + " --attribute-definitions AttributeName=pk,AttributeType=S"
            + " AttributeName=sk,AttributeType=S"
            + " --key-schema AttributeName=pk,KeyType=HASH AttributeName=sk,KeyType=RANGE")
        .formatted(table, region, endpoint.map(it -> " --endpoint-url '" + it + "'").orElse(""));
  }

  @Override
  public String toString() {
    return label();
  }
}
