package dev.incumbent.coordinators.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** URIs are only parsed here: no client is created, and no name is resolved. */
final class MongoUriTest {
  private static MongoConnection parse(String uri) {
    return MongoConnection.of(CoordinatorUri.of(uri), Map.of(), Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mongodb://127.0.0.1 | mongodb://127.0.0.1",
        "mongodb://u:Sesame@127.0.0.1:1,127.0.0.1:2/db?tls=true | mongodb://127.0.0.1:1,127.0.0.1:2/db",
        "mongodb://u@127.0.0.1/?authMechanism=MONGODB-X509 | mongodb://127.0.0.1/",
        "mongodb+srv://u:Sesame@db.example.invalid/db | mongodb+srv://db.example.invalid/db"
      })
  void labelsAUriWithoutItsSecrets(String uri, String label) {
    assertThat(Coordinators.defaultTtl(uri)).as("a provider has the scheme").isPositive();
    try (MongoConnection connection = parse(uri)) {
      assertThat(connection.label()).isEqualTo(label);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mongodb:db | is not a valid MongoDB URI",
        "mongodb://u@127.0.0.1/db | set $INCUMBENT_MONGODB_PASSWORD",
        "mongodb://u:Sesame@127.0.0.1:99999/db | port",
        "mongodb://u:Sesame@127.0.0.1/a.b | cannot contain a dot",
        "mongodb://u:Ses/Sesame@127.0.0.1/db | unescaped character",
        "mongodb://u:Sesame@127.0.0.1/db?maxPoolSize=many | is not a valid MongoDB URI",
        "mongodb://u:Sesame@127.0.0.1/db?tlsCAFile=missing.pem | tlsCAFile file cannot be read",
        "mongodb://127.0.0.1/db?tlsCertificateKeyFile=pom.xml | tlsCertificateKeyFile file 'pom",
        "mongodb://127.0.0.1/db?tls=false&tlsCAFile=a | require tls=true",
        "mongodb://127.0.0.1/?tlsCertificateKeyFile=a&tlsCertificateKeyFilePassword=Sesame | unencrypted",
        "mongodb+srv://u:Sesame@db.example.invalid:1/db | port"
      })
  void rejectsABadUriWithoutShowingItsPassword(String uri, String cause) {
    assertThatThrownBy(() -> parse(uri))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContaining("Sesame")
        .hasNoCause();
  }
}
