package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.coordinators.etcd.EtcdAddress.Login;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** URIs, none of which is connected to. */
final class EtcdAddressTest {
  @TempDir Path directory;

  private static EtcdAddress of(String uri) {
    return EtcdAddress.of(URI.create(uri), Optional.empty());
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
          etcd://h:1,/x                            | '' is not a valid HOST:PORT
          etcd://h:1:2/x                           | 'h:***' is not a valid HOST:PORT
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
          etcd://h/x?password=geheim               | a setting that is unknown
          etcd://h/x?tls                           | a setting that is unknown or has no value
          etcd://h/x?tls=maybe                     | tls must be true or false
          etcd://h/x?tls=true&tls=true             | 'tls' is given twice
          etcd://h/x?tls=false&ca=/no/such/ca.pem  | tls=false cannot be combined with [ca]
          etcd://h/x?cert=/no/such/cert.pem        | cert and key must be given together
          etcd://h/x?ca=/no/such/ca.pem            | ca '/no/such/ca.pem' is not a readable file
          """)
  void refusesWhatIsNoPlaceForElections(String uri, String why) {
    refuses(uri, why);
  }

  @Test
  void refusesFilesThatAreNoPem() throws Exception {
    Path text = Files.writeString(directory.resolve("text"), "geheim");
    refuses("etcd://h/x?ca=" + text, "one of ca '" + text + "' is not valid PEM");
    refuses("etcd://h/x?cert=" + text + "&key=" + text, "openssl pkcs8 -topk8");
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
    assertThat(EtcdAddress.of(with, Optional.of("other")).login())
        .contains(new Login("an@na", "ge:h+eim"));
    assertThat(EtcdAddress.of(without, Optional.of("geheim")).login())
        .contains(new Login("anna", "geheim"));
    assertThat(EtcdAddress.of(URI.create("etcd://h/x"), Optional.of("geheim")).login()).isEmpty();
  }

  @Test
  void showsThePlaceAlone() {
    EtcdAddress address = of("etcd://anna:geheim@h:1,i:2/x?tls=true");
    assertThat(address).hasToString("etcd://h:1,i:2/x");
    assertThat(address.login().orElseThrow()).hasToString("anna");
  }
}
