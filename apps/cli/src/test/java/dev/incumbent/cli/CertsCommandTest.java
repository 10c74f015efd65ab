package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.certs.Validity;
import dev.incumbent.client.store.PemBundle;
import dev.incumbent.core.access.Permission;
import dev.incumbent.core.access.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cli")
class CertsCommandTest {
  @TempDir Path directory;

  @BeforeEach
  void init() {
    CommandLineRun run = CommandLineRun.of("certs", "init", directory.toString());
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out()).contains("Next: ").doesNotContain("BEGIN");
  }

  /** Runs a subcommand on this test's CA; {@code @NAME} stands for a file in its directory. */
  private CommandLineRun certs(String words) {
    boolean takesCa = !words.matches("(init|show) .*|.*--ca .*");
    return CommandLineRun.of(
        Stream.of(("certs " + words + (takesCa ? " --ca @" : "")).split(" "))
            .map(it -> it.startsWith("@") ? directory.resolve(it.substring(1)).toString() : it)
            .toArray(String[]::new));
  }

  private CommandLineRun done(String words) {
    CommandLineRun run = certs(words);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run;
  }

  private String text(String file) throws IOException {
    return Files.readString(directory.resolve(file));
  }

  private X509Certificate certificate(String file) throws IOException {
    return PemBundle.parse(text(file)).certificates().getFirst();
  }

  private boolean isRevoked(String file) throws IOException {
    X509Certificate certificate = certificate(file);
    return PemBundle.parse(text("node.pem")).revocationLists().stream()
        .anyMatch(list -> list.isRevoked(certificate));
  }

  private String mode(String file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(file)));
  }

  @Test
  void keysAreReadableOnlyByTheirOwnerAndTheirChosenGroup() throws IOException {
    done("issue orders --lead orders/ --out @orders.pem");
    for (String file : List.of("ca.pem", "node.pem", "admin.pem", "orders.pem")) {
      assertThat(mode(file)).as(file).isEqualTo("rw-------");
    }

    Files.setPosixFilePermissions(
        directory.resolve("node.pem"), PosixFilePermissions.fromString("rw-r-----"));
    done("rotate");

    assertThat(mode("node.pem")).isEqualTo("rw-r-----");
  }

  @Test
  void readsFilesThatAWindowsEditorSaved() throws IOException {
    for (String file : List.of("ca.pem", "node.pem")) {
      Files.writeString(directory.resolve(file), "\ufeff" + text(file).replace("\n", "\r\n"));
    }
    done("show @node.pem");
    done("issue orders --lead orders/ --out @orders.pem");
    done("revoke orders");

    assertThat(isRevoked("orders.pem")).isTrue();
  }

  @Test
  void issuePrintsOnlyTheCredentialOnStdout() throws IOException {
    CommandLineRun run = done("issue orders --lead orders/ --operate caf\u00e9* --days 30");

    PemBundle credential = PemBundle.parse(run.out());
    assertThat(run.out()).isEqualTo(credential.encode());
    assertThat(credential.keys()).hasSize(1).isNotEqualTo(PemBundle.parse(text("ca.pem")).keys());
    assertThat(Principal.of(credential.certificates().getFirst()))
        .isEqualTo(
            new Principal(
                "orders", List.of(Permission.lead("orders/"), Permission.operate("caf\u00e9*"))));
    assertThat(run.err()).contains("Next: ").doesNotContain("BEGIN");
  }

  @Test
  void renewKeepsTheLifetimeUnlessAnotherIsGiven() throws IOException {
    done("issue orders --lead orders/ --days 30");
    done("issue orders --renew --out @same.pem");
    done("issue orders --renew --days 60 --out @longer.pem");

    assertThat(Validity.of(certificate("same.pem")).lifetime()).hasDays(30);
    assertThat(Validity.of(certificate("longer.pem")).lifetime()).hasDays(60);
  }

  @Test
  void revokeCoversEveryCertificateOfTheNameUnderBothCas() throws IOException {
    done("issue orders --lead orders/ --out @first.pem");
    done("issue orders2 --lead orders/ --out @other.pem");
    done("rotate --new-ca");
    done("issue orders --renew --out @second.pem");
    done("issue orders --renew --out @third.pem");

    done("revoke orders --keep-newest");
    assertThat(List.of(isRevoked("first.pem"), isRevoked("second.pem"), isRevoked("third.pem")))
        .containsExactly(true, true, false);

    done("revoke orders");
    done("revoke admin");
    assertThat(List.of(isRevoked("first.pem"), isRevoked("third.pem"), isRevoked("other.pem")))
        .containsExactly(true, true, false);
    assertThat(done("show @ca.pem").out())
        .containsPattern("'orders' \\(lead orders/\\), expires .*, old CA, revoked")
        .doesNotContain("BEGIN");
    assertThat(certs("issue orders --renew").err()).contains("revoked");
  }

  @Test
  void caRotationRejectsStepsOutOfOrder() throws IOException {
    done("rotate --new-ca");
    done("rotate --new-ca");
    assertThat(PemBundle.parse(text("node.pem")).certificates()).hasSize(3);

    assertThat(certs("rotate --drop-old-ca").err()).contains("the old CA signed");
    assertThat(certs("rotate").err()).contains("would reject the nodes: admin.");
    done("issue admin --renew --out @admin.pem --force");
    done("rotate");
    done("rotate --drop-old-ca");

    assertThat(PemBundle.parse(text("node.pem")).certificates()).hasSize(2);
    assertThat(PemBundle.parse(text("ca.pem")).keys()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          init @                                        | 2 | already exists
          issue a                                       | 2 | no permission is given
          issue a --lead=                               | 2 | prefix is empty
          issue a,CN=admin --observe                    | 2 | is invalid
          issue node --observe                          | 2 | reserved
          issue a --observe --days 0                    | 2 | out of range
          issue a --renew                               | 2 | unknown to this CA
          issue admin --renew --admin                   | 2 | leave it out
          issue admin --admin --out @admin.pem          | 2 | already exists
          issue a --observe --out @ca.pem --force       | 2 | is not a credential of
          issue a --observe --out @node.pem --force     | 2 | is not a credential of
          issue a --observe --out @missing/a.pem        | 2 | writable directory
          issue a --observe --ca @node.pem              | 2 | as the CA
          issue a --observe --ca @missing.pem           | 2 | there is no CA
          revoke nobody                                 | 1 | has issued no certificate
          revoke node                                   | 2 | would stop the cluster
          rotate --new-ca --drop-old-ca                 | 2 | separate steps
          show @missing.pem                             | 2 | no such file
          show @                                        | 2 | expected a PEM file
          """)
  void badInputChangesNothing(String words, int exitCode, String message) throws IOException {
    List<String> before = List.of(text("ca.pem"), text("node.pem"), text("admin.pem"));

    CommandLineRun run = certs(words);

    assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
    assertThat(run.err()).contains(message).hasLineCount(1);
    assertThat(run.out()).isEmpty();
    assertThat(List.of(text("ca.pem"), text("node.pem"), text("admin.pem"))).isEqualTo(before);
  }
}
