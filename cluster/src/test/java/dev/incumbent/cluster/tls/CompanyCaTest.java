package dev.incumbent.cluster.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.client.store.PemBundle;
import dev.incumbent.cluster.wire.Keepalive;
import dev.incumbent.cluster.wire.WireServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Credentials in separate files, from a root and an intermediate CA that OpenSSL manages. */
@Tag("cluster")
class CompanyCaTest {
  private static final String EC = "ec -pkeyopt ec_paramgen_curve:P-384";
  private static final String CA = "basicConstraints=critical,CA:TRUE";
  private static final String NODE =
      "basicConstraints=CA:FALSE -addext subjectAltName=URI:incumbent:node";

  @TempDir Path directory;

  @BeforeEach
  void createAuthorities() throws Exception {
    Files.writeString(
        directory.resolve("openssl.cnf"),
        "[req]\ndistinguished_name=dn\n[dn]\n[ca]\ndefault_ca=own\n"
            + "[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=1\n");
    Files.writeString(directory.resolve("index"), "");
    issue("root", "rsa:2048", "-days 400 -addext " + CA);
    issue("team", EC, "-days 10 -CA root.crt -CAkey root.key -addext " + CA);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa:2048", EC, "ed25519"})
  void acceptsAChainWithAnIntermediateAndWindowsLineEnds(String keyType) throws Exception {
    issue("node", keyType, "-days 100 -CA team.crt -CAkey team.key -addext " + NODE);
    Files.writeString(file("tls.crt"), text("node.crt", "team.crt").replace("\n", "\r\n"));

    TlsCredential credential = load("node.key", "tls.crt", "root.crt");

    credential.requireNode();
    assertThat(credential.expiry())
        .as("the intermediate expires first")
        .isBefore(Instant.now().plus(Duration.ofDays(11)));
  }

  @Test
  void trustsOnlyTheCaFileAndNotTheRestOfItsOwnChain() throws Exception {
    issue("node", EC, "-CA team.crt -CAkey team.key -addext " + NODE);
    issue("other", EC, "-CA root.crt -CAkey root.key -addext " + NODE);
    Files.writeString(file("tls.crt"), text("node.crt", "team.crt", "root.crt"));

    TlsCredential credential = load("node.key", "tls.crt", "team.crt");

    credential.requireNode();
    assertThatThrownBy(() -> credential.issuers().check(chain("other.crt", "root.crt")))
        .hasMessageContaining("not signed by a trusted CA");
  }

  @Test
  void rejectsEverythingBelowARevokedIntermediate() throws Exception {
    issue("node", EC, "-CA root.crt -CAkey root.key -addext " + NODE);
    issue("other", EC, "-CA team.crt -CAkey team.key -addext " + NODE);
    assertThat(
            load("node.key", "node.crt", "root.crt")
                .issuers()
                .check(chain("other.crt", "team.crt")))
        .isInTheFuture();
    openssl("ca -config openssl.cnf -cert root.crt -keyfile root.key -revoke team.crt");
    openssl("ca -config openssl.cnf -cert root.crt -keyfile root.key -gencrl -out root.crl");

    TrustedIssuers issuers =
        load("node.key", "node.crt", "root.crt", "team.crt", "root.crl").issuers();

    assertThatThrownBy(() -> issuers.check(chain("other.crt", "team.crt")))
        .hasMessageContaining("'team' is revoked");
    assertThatThrownBy(() -> issuers.check(chain("other.crt")))
        .hasMessageContaining("not signed by a trusted CA");
  }

  @Test
  void keepsTheRevocationsOfAnIntermediateThatOnlyItsClientsPresent() throws Exception {
    issue("node", EC, "-CA root.crt -CAkey root.key -addext " + NODE);
    issue("other", EC, "-CA team.crt -CAkey team.key -addext " + NODE);
    revoke("team", "other", "");
    TlsCredential first = load("node.key", "node.crt", "root.crt", "team.crl");

    TrustedIssuers issuers = reload(first, "node.key", "node.crt", "root.crt").issuers();

    assertThatThrownBy(() -> issuers.check(chain("other.crt", "team.crt")))
        .hasMessageContaining("'other' is revoked");
  }

  @Test
  void aNewCaMayReuseTheNameAndSerialNumbersOfADroppedOne() throws Exception {
    String signed = "-CA root.crt -CAkey root.key -addext " + NODE;
    issue("node", EC, signed);
    issue("other", EC, "-set_serial 7 " + signed);
    revoke("root", "other", "");
    TlsCredential first = load("node.key", "node.crt", "root.crt", "root.crl");
    issue("root", EC, "-addext " + CA);
    issue("node", EC, signed);
    issue("other", EC, "-set_serial 7 " + signed);

    TrustedIssuers issuers = reload(first, "node.key", "node.crt", "root.crt").issuers();

    assertThat(issuers.check(chain("other.crt"))).isInTheFuture();
    assertThat(issuers.omittedSince(first.issuers())).isZero();
  }

  @Test
  void onlyAListReleasesACertificateOnHold() throws Exception {
    issue("node", EC, "-CA root.crt -CAkey root.key -addext " + NODE);
    issue("other", EC, "-CA root.crt -CAkey root.key -addext " + NODE);
    openssl("ca -config openssl.cnf -cert root.crt -keyfile root.key -gencrl -out empty.crl");
    revoke("root", "other", " -crl_reason certificateHold");
    TlsCredential first = load("node.key", "node.crt", "root.crt", "root.crl");

    TlsCredential cutOff = reload(first, "node.key", "node.crt", "root.crt");
    TlsCredential released = reload(cutOff, "node.key", "node.crt", "root.crt", "empty.crl");

    assertThatThrownBy(() -> cutOff.issuers().check(chain("other.crt")))
        .hasMessageContaining("'other' is revoked");
    assertThat(released.issuers().check(chain("other.crt"))).isInTheFuture();
  }

  @Test
  void rejectsANodeCertificateThatIsOnlyForServers() throws Exception {
    issue(
        "node",
        EC,
        "-CA root.crt -CAkey root.key -addext extendedKeyUsage=serverAuth -addext " + NODE);

    assertThatThrownBy(() -> load("node.key", "node.crt", "root.crt").requireNode())
        .hasMessageContaining("must allow both server and client authentication");
  }

  /** Such as any web server of the company. */
  @Test
  void aClientRejectsAServerWithoutTheNodePermission() throws Exception {
    issue("web", EC, "-CA root.crt -CAkey root.key -addext basicConstraints=CA:FALSE");
    Keepalive keepalive = new Keepalive(Duration.ofMinutes(1), Duration.ofMinutes(1));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (TransportSecurity web =
            TestCredentials.client(file("web.key"), file("web.crt"), file("root.crt"));
        WireServer server =
            WireServer.start(
                any,
                _ -> {
                  throw new AssertionError();
                },
                keepalive,
                web);
        SocketChannel socket =
            SocketChannel.open(new InetSocketAddress(any.getAddress(), server.port()))) {
      assertThatThrownBy(() -> web.connect(socket, _ -> {}))
          .hasMessageContaining("'web' lacks the node permission");
    }
  }

  private void issue(String name, String keyType, String options) throws Exception {
    openssl(
        "req -config openssl.cnf -x509 -nodes -subj /O=Example/CN=%1$s -keyout %1$s.key -out %1$s.crt -newkey %2$s %3$s"
            .formatted(name, keyType, options));
  }

  private void openssl(String arguments) throws Exception {
    Process process =
        new ProcessBuilder(("openssl " + arguments).split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private CredentialFiles files(String... names) {
    return new CredentialFiles(Stream.of(names).map(this::file).toList());
  }

  private String text(String... names) {
    return String.join("", files(names).read());
  }

  private List<X509Certificate> chain(String... names) {
    return PemBundle.parse(text(names)).certificates();
  }

  private TlsCredential load(String... names) {
    return new TlsCredential(files(names), files(names).read(), Optional.empty());
  }

  private TlsCredential reload(TlsCredential previous, String... names) {
    return new TlsCredential(files(names), files(names).read(), Optional.of(previous));
  }

  private void revoke(String ca, String name, String options) throws Exception {
    String signer = "ca -config openssl.cnf -cert %1$s.crt -keyfile %1$s.key ".formatted(ca);
    openssl(signer + "-revoke " + name + ".crt" + options);
    openssl(signer + "-gencrl -out " + ca + ".crl");
  }
}
