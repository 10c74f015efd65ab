package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.net.URI;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ZooKeeperAddressTest {
  private static ZooKeeperAddress of(String uri) {
    return ZooKeeperAddress.of(URI.create(uri), Map.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "zookeeper:h:1/x | the host is missing",
        "zookeeper:///x | the host is missing",
        "zookeeper://anna:geheim@/x | the host is missing",
        "zookeeper://anna:geheim@h:1 | the path is missing",
        "zookeeper://anna:geheim@h:1/ | the path is missing",
        "zookeeper://h:0/x | port 0 is out of range (1 to 65535)",
        "zookeeper://h:65536/x | port 65536 is out of range",
        "zookeeper://h:,i:2/x | '''h:'' is not a valid HOST:PORT'",
        "zookeeper://h:1,,i:2/x | ''''' is not a valid HOST:PORT'",
        "zookeeper://h:1/x/ | must not end with / character",
        "zookeeper://h:1/x//y | empty node name",
        "zookeeper://h:1/x/../y | relative paths not allowed",
        "zookeeper://h:1/x%00y | null character not allowed",
        "zookeeper://h:1/zookeeper/x | /zookeeper is reserved",
        "zookeeper://anna:geheim@h:1/x?password=geheim | unknown setting",
        "zookeeper://anna:geheim@h:1/x#geheim | it contains '#'",
        "zookeeper://anna:ge/heim@h:1/x | as %2F",
        "zookeeper://anna:ge#heim@h:1/x | as %2F",
        "zookeeper://anna:ge?heim@h:1/x | as %2F",
        "zookeeper://:geheim@h:1/x | the user is empty",
        "zookeeper://anna@h:1/x | no password (set it in the URI or in $INCUMBENT_ZOOKEEPER_PASSWORD",
      })
  void refusesWhatNamesNoPlaceForElections(String uri, String why) {
    assertThatThrownBy(() -> of(uri))
        .as(uri)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why)
        .hasMessageContaining("expected zookeeper://")
        .hasMessageNotContaining("heim");
  }

  @Test
  void refusesAPathThatIsTooLong() {
    assertThatThrownBy(() -> of("zookeeper://h/" + "x".repeat(255)))
        .hasMessageContaining("longer than 255 bytes");
  }

  @Test
  void takesSeveralServersAndTheDefaultPort() {
    ZooKeeperAddress address = of("zookeeper://a,b:2182/apps/elections");
    assertThat(address.servers()).isEqualTo("a:2181,b:2182");
    assertThat(address.root()).isEqualTo("/apps/elections");
    assertThat(of("zookeeper://[::1]/x").servers()).isEqualTo("[::1]:2181");
    assertThat(address.encrypted()).isFalse();
    assertThat(of("zookeeper://a/x?tls=true").encrypted()).isTrue();
  }

  @Test
  void showsThePlaceAlone() {
    ZooKeeperAddress address = of("zookeeper://anna:ge%2Fh%40im+%3A@a:1,b:2/x?tls=true");
    assertThat(address).hasToString("zookeeper://a:1,b:2/x");
    assertThat(address.login().map(Supplier::get)).contains("anna:ge/h@im+:");
    assertThat(
            ZooKeeperAddress.of(
                    URI.create("zookeeper://anna@a/x"), Map.of(ZooKeeperProvider.PASSWORD, "x:y"))
                .login()
                .map(Supplier::get))
        .contains("anna:x:y");
  }

  @Test
  void isFoundByItsScheme() {
    assertThatThrownBy(() -> Coordinators.connect("zookeeper://h", ClientConfig.of("test")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("the path is missing");
  }
}
