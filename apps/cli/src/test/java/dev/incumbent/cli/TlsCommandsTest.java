package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.certs.Validity;
import dev.incumbent.hosts.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands at a {@code server} process that has a credential. */
@Tag("cli")
@Timeout(300)
class TlsCommandsTest {
  @TempDir Path directory;

  private final CertificateAuthority authority = CertificateAuthority.create();
  private final KeyedCertificate node =
      authority.issue("node", List.of("incumbent:node"), Validity.of(Duration.ofDays(20)));
  private final List<Integer> ports = Ports.free(3);
  private final String address = "127.0.0.1:" + ports.getFirst();
  private final String uri = "incumbent://" + address;

  @Test
  void commandsUseTheCredentialAndFailWithoutIt() throws Exception {
    String admin = write("an admin & co.pem", authority.issue("anna", "incumbent:admin"));
    try (CommandProcesses commands = new CommandProcesses(directory, uri)) {
      server(commands, "");

      CommandLineRun status = run(admin, "status", "--wait");
      assertThat(status.out()).contains("  TLS  certificate until ");
      assertThat(status.err()).contains("expires in 19 days").doesNotContain("protected");
      JsonObject tls = tlsOf(run(admin, "status", "--json"));
      assertThat(tls.get("required").getAsBoolean()).isTrue();
      assertThat(tls.get("expiresAt").getAsString())
          .isEqualTo(node.certificate().getNotAfter().toInstant().toString());
      assertThat(metrics()).contains("incumbent_node_certificate_expiry_timestamp_seconds 1");
      assertThat(run(admin, "member", "list").out()).contains(address);
      assertThat(run(admin, "backup", directory.resolve("backup").toString()).exitCode()).isZero();

      for (String command :
          List.of(
              "status --wait", "list", "member list", "backup -", "wait x", "observe", "pause x")) {
        CommandLineRun denied = run("", command.split(" "));
        assertThat(denied.exitCode()).as(command + ": " + denied.err()).isEqualTo(2);
        assertThat(denied.err()).contains("requires TLS", "INCUMBENT_CREDENTIAL");
      }
      assertThat(run("", "doctor").out()).contains("requires TLS");
      CommandLineRun absent = run(directory.resolve("absent.pem").toString(), "list");
      assertThat(absent.exitCode()).isEqualTo(2);
      assertThat(absent.err()).contains("absent.pem' does not exist");
    }
  }

  @Test
  void runPassesTheUrisCredentialToItsCommandAsAnAbsolutePath() {
    String relative = uri + "?credential=a%20b.pem&wall-clock=ignored";

    CommandLineRun absent = run("other.pem", "list", "--coordinator", relative);

    assertThat(absent.err()).contains("'" + Path.of("a b.pem").toAbsolutePath() + "' does not");
  }

  @Test
  void statusReportsThatNothingIsProtectedDuringAMigration() throws Exception {
    try (CommandProcesses commands = new CommandProcesses(directory, uri)) {
      server(commands, "insecure-network: true");

      CommandLineRun status = run("", "status", "--wait");

      assertThat(status.out()).contains("TLS OPTIONAL (1 plain)");
      assertThat(status.err()).contains("nothing is protected");
    }
  }

  private void server(CommandProcesses commands, String more) throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("server.yaml"),
            "listen: %s\nraft-port: %d\nhttp: 127.0.0.1:%d\ndata: %s\ncredential: %s\nbootstrap: true\n%s"
                .formatted(
                    address,
                    ports.get(1),
                    ports.get(2),
                    directory.resolve("data"),
                    write("node.pem", node),
                    more));
    assertThat(commands.start(List.of(), "server", "--config", config.toString()).line())
        .startsWith("ready ");
  }

  private String write(String name, KeyedCertificate leaf) throws IOException {
    return Files.writeString(directory.resolve(name), authority.credential(leaf)).toString();
  }

  private CommandLineRun run(String credential, String... arguments) {
    List<String> all = new ArrayList<>(List.of("--timeout", "60s"));
    all.addAll(List.of(arguments));
    return CommandLineRun.with(
        Map.of("INCUMBENT_COORDINATOR", uri, "INCUMBENT_CREDENTIAL", credential),
        "",
        all.toArray(String[]::new));
  }

  private static JsonObject tlsOf(CommandLineRun status) {
    return JsonParser.parseString(status.out())
        .getAsJsonObject()
        .getAsJsonArray("nodes")
        .get(0)
        .getAsJsonObject()
        .getAsJsonObject("tls");
  }

  private String metrics() throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + ports.get(2) + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
