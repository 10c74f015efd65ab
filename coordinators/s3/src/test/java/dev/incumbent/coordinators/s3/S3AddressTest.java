package dev.incumbent.coordinators.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.spi.CoordinatorUri;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** Only parses: no client is created. */
final class S3AddressTest {
  private static final Map<String, String> SESSION =
      Map.of(
          "AWS_REGION", "eu-west-1",
          "AWS_ACCESS_KEY_ID", "id",
          "AWS_SECRET_ACCESS_KEY", "hidden",
          "AWS_SESSION_TOKEN", "session");

  @Test
  void takesTheRegionAndCredentialsFromTheEnvironment() {
    S3Address address = S3Address.of(CoordinatorUri.of("s3://bucket/a%20b/c/"), SESSION);
    assertThat(address).hasToString("s3://bucket/a b/c");
    assertThat(address.region()).isEqualTo("eu-west-1");
    assertThat(address.credentials().map(it -> it.resolveCredentials()))
        .contains(AwsSessionCredentials.create("id", "hidden", "session"));
  }

  @Test
  void prefersTheUriToTheEnvironment() {
    String uri = "s3://me:a%2Fb+c@bucket?endpoint=http://127.0.0.1:9000&region=auto";
    S3Address address = S3Address.of(CoordinatorUri.of(uri), SESSION);
    assertThat(address).hasToString("s3://bucket");
    assertThat(address.region()).isEqualTo("auto");
    assertThat(address.endpoint()).contains(URI.create("http://127.0.0.1:9000"));
    assertThat(address.credentials().map(it -> it.resolveCredentials()))
        .contains(AwsBasicCredentials.create("me", "a/b+c"));
  }

  @Test
  void acceptsTheArnOfAKmsKey() {
    String arn = "arn:aws:kms:eu-west-1:111122223333:alias/my_key-1";
    var uri = CoordinatorUri.of("s3://bucket?sse=aws:kms:dsse&kms-key=" + arn);
    assertThat(S3Address.of(uri, SESSION).putHeaders())
        .containsOnly(
            Map.entry("x-amz-server-side-encryption", "aws:kms:dsse"),
            Map.entry("x-amz-server-side-encryption-aws-kms-key-id", arn));
  }

  @ParameterizedTest
  @CsvSource({
    "s3:bucket, expected s3://BUCKET",
    "s3://me:hidden@127.0.0.1:9000/bucket, ?endpoint=URL",
    "s3://Bucket/a?region=x, bucket name",
    "s3://bucket/a, no region",
    "s3://bucket/a?region=x.example/, its region",
    "s3://bucket/a/../b?region=x, its path",
    "s3://bucket//a?region=x, its path",
    "s3://bucket/a%0Ab?region=x, its path",
    "s3://bucket/a?region=x&region=y, must have exactly one value",
    "s3://bucket/a?secret=hidden, unknown setting",
    "s3://bucket/a?endpoint=127.0.0.1:9000, its endpoint",
    "s3://bucket/a?endpoint=http://me:hidden@127.0.0.1, its endpoint",
    "s3://bucket/a?region=x&sse=hidden, its sse must be AES256",
    "s3://bucket/a?region=x&sse=AES256&kms-key=hidden, Remove kms-key",
    "s3://bucket/a?region=x&kms-key=hidden%0D%0Aa, its kms-key",
    "s3://me@bucket/a?region=x, incomplete",
    "s3://me:hidden/hidden@bucket/a?region=x, unescaped"
  })
  void explainsAnInvalidUriWithoutItsSecret(String uri, String explanation) {
    assertThatThrownBy(() -> S3Address.of(CoordinatorUri.of(uri), Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(explanation)
        .hasMessageNotContaining("hidden");
  }
}
