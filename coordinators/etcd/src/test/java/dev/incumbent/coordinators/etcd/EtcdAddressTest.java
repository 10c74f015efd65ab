package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.etcd.EtcdAddress.Login;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** URIs, none of which is connected to. */
final class EtcdAddressTest {
  @TempDir Path directory;

  private static EtcdAddress of(String uri) {
    return EtcdAddress.of(URI.create(uri), Map.of());
  }

  private static void refuses(String uri, String why) {
    assertThatThrownBy(() -> of(uri))
        .as(uri)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why)
        .hasMessageContaining("expected etcd://")
        .hasMessageNotContaining("geheim");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          etcd:geheim                              | the host is missing
          etcd:/geheim                             | the host is missing
          etcd://h:1,/x                            | ''''' is not a valid HOST:PORT'
          etcd://h:1:2/x                           | '''h:***'' is not a valid HOST:PORT'
          etcd://http%3A%2F%2Fh:1/x                | is not a valid HOST:PORT
          etcd://h:70000/x                         | port 70000 is out of range (1 to 65535)
          etcd://h:0/x                             | port 0 is out of range
          etcd://h/a//b                            | the prefix is invalid
          etcd://h/a:b                             | the prefix is invalid
          etcd://h/a%0Ab                           | the prefix is invalid
          etcd://anna@h/x                          | $INCUMBENT_ETCD_PASSWORD
          etcd://anna:@h/x                         | user 'anna' has no password
          etcd://:geheim@h/x                       | a password but no user
          etcd://h/x#geheim                        | write %23
          etcd://h/x?password=geheim               | an unknown setting
          etcd://h/x?tls                           | must have exactly one value
          etcd://h/x?quota=2GB                     | quota must be
          etcd://h/x?quota=0                       | quota must be
          etcd://h/x?tls=maybe                     | tls must be true or false
          etcd://h/x?tls=true&tls=true             | '''tls'' must have exactly one value'
          etcd://h/x?tls=false&ca=/no/such/ca.pem  | tls=false cannot be combined with [ca]
          etcd://h/x?cert=/no/such/cert.pem        | requires both cert and key
          etcd://h/x?ca=/no/such/ca.pem            | ca file cannot be read
          """)
  void refusesWhatIsNoPlaceForElections(String uri, String why) {
    refuses(uri, why);
  }

  @Test
  void refusesFilesThatAreNoPem() throws Exception {
    Path text = Files.writeString(directory.resolve("text"), "geheim");
    refuses("etcd://h/x?ca=" + text, "ca file '" + text + "' contains no PEM certificate");
    refuses("etcd://h/x?cert=" + text + "&key=" + text, "cert file");
  }

  @Test
  void takesSeveralMembersAndDefaults() {
    assertThat(of("etcd://a,b:1,%5B::1%5D").endpoints())
        .containsExactly("a:2379", "b:1", "[::1]:2379");
    assertThat(of("etcd://[::1]:7/x").endpoints()).containsExactly("[::1]:7");
    assertThat(of("etcd://h").prefix()).isEqualTo("/incumbent");
    assertThat(of("etcd://h/").prefix()).isEqualTo("/incumbent");
    assertThat(of("etcd://h").tls()).isEmpty();
    assertThat(of("etcd://h?tls=true").tls()).isPresent();
    assertThat(of("etcd://h?tls=false").tls()).isEmpty();
  }

  @Test
  void replicasThatDifferInASlashMeet() {
    assertThat(of("etcd://h/shop/prod/").prefix())
        .isEqualTo(of("etcd://h/shop/prod").prefix())
        .isEqualTo("/shop/prod");
  }

  @Test
  void takesAPasswordFromTheUriOrElseFromTheEnvironment() {
    URI with = URI.create("etcd://an%40na:ge%3Ah+eim@h:1,i:2/x");
    URI without = URI.create("etcd://anna@h/x");
    Map<String, String> environment = Map.of(EtcdProvider.PASSWORD, "other");
    Login inUri = EtcdAddress.of(with, environment).login().orElseThrow();
    assertThat(inUri.user()).isEqualTo("an@na");
    assertThat(inUri.password().get()).contains("ge:h+eim");
    assertThat(EtcdAddress.of(without, environment).login().orElseThrow().password().get())
        .contains("other");
    assertThat(EtcdAddress.of(URI.create("etcd://h/x"), environment).login()).isEmpty();
  }

  @Test
  void showsThePlaceAlone() {
    EtcdAddress address = of("etcd://anna:geheim@h:1,i:2/x?tls=true");
    assertThat(address).hasToString("etcd://h:1,i:2/x");
    assertThat(address.login().orElseThrow()).hasToString("anna");
  }
}
