package dev.incumbent.cli.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.GlobalOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class FenceLocationTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "s3://id:hidden@bucket/prefix",
        "s3://bucket/prefix?region=a&secretAccessKey=hidden",
        "s3://bucket/prefix?sessionToken=hidden",
        "s3://bucket/prefix#password=hidden"
      })
  void doesNotPassOnAUriWithASecret(String uri) {
    assertThat(FenceLocation.of(uri).findTextWithoutSecrets()).isEmpty();
    assertThat(FenceLocation.of(uri).toString()).doesNotContain("hidden");
  }

  @ParameterizedTest
  @ValueSource(strings = {"file:///srv/a@b#name=x", "s3://bucket/keys?region=a"})
  void passesOnAnyOtherUri(String uri) {
    assertThat(FenceLocation.of(uri).findTextWithoutSecrets()).contains(uri);
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:sqlite:a.db", "mongodb://db/shop", "mongodb+srv://db/shop"})
  void scopeOfADatabaseDefaultsToTheElection(String uri) {
    assertThat(FenceLocation.of(uri).forElection("orders").findOption("scope")).contains("orders");
    assertThat(FenceLocation.of(uri + "#scope=s").forElection("orders").findOption("scope"))
        .contains("s");
  }

  @Test
  void readsOptionsOnlyFromAFragmentOfPairs() {
    assertThat(FenceLocation.of("jdbc:h2:/a#scope=s&name=a%26b").findName()).contains("a&b");
    assertThat(FenceLocation.of("jdbc:sqlite:/a#1.db")).hasToString("jdbc:sqlite:/a#1.db");
  }

  @Test
  void findsAPasswordAmongTheSettingsOfAHost() {
    assertThat(FenceLocation.mayHaveSecret("jdbc:mysql://(host=h,password=p)/db")).isTrue();
    assertThat(FenceLocation.mayHaveSecret("jdbc:mysql://address=(host=h)(password=p)")).isTrue();
    assertThat(FenceLocation.mayHaveSecret("jdbc:mysql://h:3306/db?user=u")).isFalse();
  }

  @Test
  void givesOnlyS3ALongerDefaultTimeout() {
    GlobalOptions given = CommandLine.populateCommand(new GlobalOptions(), "--timeout", "PT2S");
    FenceLocation s3 = FenceLocation.of("s3://bucket/key");
    assertThat(s3.timeout(new GlobalOptions())).hasSeconds(30);
    assertThat(s3.timeout(given)).hasSeconds(2);
    assertThat(FenceLocation.of("redis://cache/orders").timeout(new GlobalOptions())).hasSeconds(5);
  }
}
