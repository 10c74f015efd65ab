package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.store.PemBundle;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The procedures of the security page, on a cluster that has a leader. */
@Tag("cli")
@Isolated
class CredentialChangesTest {
  private static final Duration LONG_TTL = Duration.ofSeconds(60);

  @TempDir Path directory;

  private final Logger tlsLog = Logger.getLogger("dev.incumbent");
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final List<String> reloads = new CopyOnWriteArrayList<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord line) {
          reloads.add(line.getMessage());
          if (line.getLevel().intValue() >= Level.WARNING.intValue()) {
            warnings.add(line.getMessage());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void listen() {
    tlsLog.addHandler(handler);
  }

  @AfterEach
  void stopListening() {
    tlsLog.removeHandler(handler);
  }

  @Test
  void leaderSurvivesEveryRotation() throws Exception {
    try (SecuredNodes nodes = start(3)) {
      Coordinator client = nodes.connect("orders", LONG_TTL);
      Leadership leader = Await.answer(SecuredNodes.lead(client, "orders", "a"));
      Files.copy(file("orders.pem"), file("first.pem"));

      renewClient();
      changeNodes(3, "revoke orders --keep-newest");
      changeNodes(3, "rotate");
      changeNodes(3, "revoke node --keep-newest");
      write(client, leader);

      Files.copy(file("orders.pem"), file("second.pem"));
      changeNodes(3, "rotate --new-ca");
      renewClient();
      certs("issue admin --renew --force --out " + file("admin.pem"));
      changeNodes(3, "rotate");
      changeNodes(3, "rotate --drop-old-ca");

      write(client, leader);
      assertThat(leader.stopSignal().cause()).isEmpty();
      Await.until(
          "every node is up",
          () ->
              CommandLineRun.at(nodes.uri("admin"), "member", "list")
                  .out()
                  .contains("1 more may fail"));
      assertThat(warnings).noneMatch(it -> it.contains("credential") || it.contains("certificate"));
      awaitRejected(nodes, "first");
      awaitRejected(nodes, "second");
      assertThat(PemBundle.parse(Files.readString(file("node0.pem"))).certificates()).hasSize(2);
    }
  }

  @Test
  void operatorFindsAnExpiringClientUntilItIsRenewed() throws Exception {
    try (SecuredNodes nodes = start(1)) {
      certs("issue billing --lead billing --days 1 --out " + file("billing.pem"));
      Coordinator client = nodes.connect("billing", LONG_TTL);
      Leadership leader = Await.answer(SecuredNodes.lead(client, "billing", "a"));
      String admin = nodes.uri("admin");

      assertThat(CommandLineRun.at(admin, "status").err())
          .contains("the certificate of client 'billing' expires within a day")
          .doesNotContain("client or peer");
      assertThat(CommandLineRun.at(admin, "clients").out())
          .containsPattern(
              "(?m)^billing  127.0.0.1  certificate until \\S+  1 session: CN=billing");
      assertThat(CommandLineRun.at(nodes.uri("billing"), "clients").err())
          .contains("lacks the permission 'admin'");
      CommandLineRun doctor = CommandLineRun.at(nodes.uri("billing"), "doctor");
      assertThat(doctor.exitCode()).as(doctor.out()).isZero();
      assertThat(doctor.out()).containsPattern("skip +write .*may not lead 'incumbent-doctor'");

      certs("issue billing --lead billing --force --out " + file("billing.pem"));

      Await.until("the warning ends", () -> CommandLineRun.at(admin, "status").err().isEmpty());
      write(client, leader);
      assertThat(leader.stopSignal().cause()).isEmpty();
      assertThat(warnings).noneMatch(it -> it.contains("secure connection"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void suspectableLeaderSurvivesTheReconnectsAfterTwoRenewals(int count) throws Exception {
    try (SecuredNodes nodes = start(count)) {
      certs("issue billing --lead billing --days 40 --out " + file("billing.pem"));
      Coordinator client = nodes.connect("billing", LONG_TTL);
      Leadership leader = Await.answer(SecuredNodes.lead(client, "billing", "a", new NoEffects()));
      String admin = nodes.uri("admin");
      assertThat(
              CommandLineRun.at(admin, "show", "billing", "--json").out().toLowerCase(Locale.ROOT))
          .contains("suspicion");

      for (int days : List.of(50, 60)) {
        certs(
            "issue billing --lead billing --force --days %d --out %s"
                .formatted(days, file("billing.pem")));
        Instant expiry =
            PemBundle.parse(Files.readString(file("billing.pem")))
                .certificates()
                .getFirst()
                .getNotAfter()
                .toInstant();
        String renewed = "until " + expiry.toString().substring(0, "2000-01-01".length());
        Await.until(
            "every connection presents the renewed certificate",
            () -> {
              List<String> lines =
                  CommandLineRun.at(admin, "clients")
                      .out()
                      .lines()
                      .filter(it -> it.startsWith("billing"))
                      .toList();
              return lines.size() == 1 && lines.getFirst().contains(renewed);
            });
        write(client, leader);
        assertThat(leader.stopSignal().cause()).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "genrsa -traditional -out node.key 2048",
        "ecparam -genkey -name prime256v1 -out node.key",
        "ecparam -genkey -name secp384r1 -out node.key",
        "ecparam -genkey -name secp521r1 -out node.key"
      })
  void acceptsKeysInTheTraditionalFormats(String generate) throws Exception {
    openssl("req -x509 -newkey ed25519 -noenc -keyout ca.key -out ca.crt -subj /CN=Company");
    openssl(generate);
    openssl(
        "req -new -key node.key -out request -subj /CN=node -addext subjectAltName=URI:incumbent:node");
    openssl("x509 -req -in request -CA ca.crt -CAkey ca.key -copy_extensions copy -out node.crt");

    NodeConfig.Builder node = NodeConfig.of("127.0.0.1:1", file("data")).bootstrap(true);
    assertThat(
            Node.check(node.credential(file("node.key"), file("node.crt"), file("ca.crt")).build()))
        .isEmpty();
  }

  @Test
  void revokedLeaderStopsBeforeItsSuccessorStarts() throws Exception {
    try (SecuredNodes nodes = start(1)) {
      certs("issue standby --lead orders --out " + file("standby.pem"));
      Coordinator client = nodes.connect("orders", Duration.ofSeconds(10));
      Leadership leader = Await.answer(SecuredNodes.lead(client, "orders", "a"));
      CompletableFuture<Duration> leftAtTakeover =
          SecuredNodes.lead(nodes.connect("standby", LONG_TTL), "orders", "b")
              .thenApply(_ -> leader.remaining());

      changeNodes(1, "revoke orders");

      assertThat(Await.answer(leftAtTakeover)).isZero();
      awaitRejected(nodes, "orders");
    }
  }

  @Test
  void certificatesOfAnotherCaWorkAndGrantOnlyTheirUris() throws Exception {
    openssl("req -x509 -newkey rsa:2048 -noenc -keyout ca.key -out ca.crt -subj /CN=Company");
    sign("node", "/O=Company/CN=nodes", "URI:incumbent:node", "serverAuth,clientAuth");
    sign(
        "orders",
        "/O=Company/CN=Orders,Inc.",
        "DNS:a.example,URI:incumbent:lead:orders/",
        "clientAuth");
    sign(
        "web",
        "/O=incumbent:admin/CN=admin",
        "DNS:incumbent,URI:spiffe://a.example/admin",
        "clientAuth");
    sign("twice", "/CN=orders/CN=admin", "URI:incumbent:admin", "clientAuth");
    Path[] node = {file("node.key"), file("node.crt"), file("ca.crt")};

    try (SecuredNodes nodes = new SecuredNodes(directory, 1, _ -> node)) {
      assertThat(as("orders", nodes, "run orders/eu -- true").exitCode()).isZero();
      assertThat(as("orders", nodes, "run billing -- true").err())
          .contains("credential 'Orders,Inc.' lacks the permission 'lead billing'");
      assertThat(as("web", nodes, "list").err()).contains("lacks the permission 'observe'");
      assertThat(as("twice", nodes, "list").err()).contains("exactly one valid common name");
    }
  }

  @Test
  void strictOpensslAcceptsTheCertificatesAndTheRevocationList() throws Exception {
    init();
    certs("revoke admin");
    PemBundle node = PemBundle.parse(Files.readString(file("node.pem")));
    PemBundle trust =
        new PemBundle(List.of(), node.certificates().subList(1, 2), node.revocationLists());
    Files.writeString(file("trust.pem"), trust.encode());
    String verify = "verify -x509_strict -crl_check -CAfile trust.pem ";

    openssl(verify + "-purpose sslserver node.pem");
    openssl(verify + "-purpose sslclient node.pem orders.pem");
    assertThat(tryOpenssl(verify + "admin.pem").out()).contains("certificate revoked");
  }

  private record NoEffects() implements Fence {
    @Override
    public String name() {
      return "none";
    }

    @Override
    public void claim(Claim claim) {}
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private void init() {
    assertThat(CommandLineRun.of("certs", "init", directory.toString()).exitCode()).isZero();
    certs("issue orders --lead orders --out " + file("orders.pem"));
  }

  private SecuredNodes start(int count) throws Exception {
    init();
    for (int i = 0; i < count; i++) {
      Files.copy(file("node.pem"), file("node" + i + ".pem"));
    }
    return new SecuredNodes(directory, count, i -> new Path[] {file("node" + i + ".pem")});
  }

  private void certs(String words) {
    CommandLineRun run = CommandLineRun.of(("certs " + words + " --ca " + directory).split(" "));
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private void renewClient() {
    reloads.clear();
    certs("issue orders --renew --force --out " + file("orders.pem"));
    awaitReload("orders.pem");
  }

  /** Copies the new file to one node at a time. */
  private void changeNodes(int count, String command) throws IOException {
    certs(command);
    for (int i = 0; i < count; i++) {
      reloads.clear();
      Files.copy(file("node.pem"), file("node" + i + ".pem"), StandardCopyOption.REPLACE_EXISTING);
      awaitReload("node" + i + ".pem");
    }
  }

  private void awaitReload(String name) {
    Await.until(
        name + " is reloaded",
        () -> reloads.stream().anyMatch(it -> it.startsWith("reloaded") && it.contains(name)));
  }

  private static void awaitRejected(SecuredNodes nodes, String name) {
    Await.until(
        name + " is rejected",
        () -> CommandLineRun.at(nodes.uri(name), "list").exitCode() == ExitCode.BAD_INPUT);
  }

  private static void write(Coordinator client, Leadership leader) throws Exception {
    Await.answer(
        client.store().put(FencedStore.Writer.of(leader), "k", Bytes.EMPTY, OptionalLong.empty()));
  }

  private CommandLineRun as(String name, SecuredNodes nodes, String words) {
    String files = file(name + ".key") + "," + file(name + ".crt") + "," + file("ca.crt");
    return CommandLineRun.with(
        Map.of(
            "INCUMBENT_CREDENTIAL", files,
            "INCUMBENT_COORDINATOR", nodes.uri("missing"),
            "PATH", System.getenv("PATH")),
        "",
        ("--timeout 60s " + words).split(" "));
  }

  private void sign(String name, String subject, String names, String usage) throws Exception {
    openssl(
        "req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout %s.key -out request -subj %s -addext subjectAltName=%s -addext extendedKeyUsage=%s"
            .formatted(name, subject, names, usage));
    openssl(
        "x509 -req -in request -CA ca.crt -CAkey ca.key -copy_extensions copy -out "
            + name
            + ".crt");
  }

  private void openssl(String words) throws Exception {
    CommandLineRun run = tryOpenssl(words);
    assertThat(run.exitCode()).as(run.out()).isZero();
  }

  private CommandLineRun tryOpenssl(String words) throws Exception {
    Process process =
        new ProcessBuilder(("openssl " + words).split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes());
    return new CommandLineRun(process.waitFor(), output, "");
  }
}
