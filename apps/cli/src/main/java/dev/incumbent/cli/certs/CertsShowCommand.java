package dev.incumbent.cli.certs;

import com.google.gson.JsonObject;
import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code certs show}: prints certificates as a node reads them, and never a key. */
@Command(
    name = "show",
    description =
        "Prints a credential's name, permissions and expiry. For ca.pem, prints every certificate"
            + " that it has issued.")
public final class CertsShowCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "FILE", description = "A credential, or ca.pem.")
  private Path file = Path.of("");

  private final GlobalOptions options;

  public CertsShowCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    X509Certificate first = CaDirectory.parse(file).certificates().getFirst();
    if (first.getBasicConstraints() < 0) {
      CertificateSummary summary = CertificateSummary.of(first);
      options.output().answer(summary::text, summary::json);
      return ExitCode.DONE;
    }
    CertificateAuthority authority = CaDirectory.read(file);
    for (X509Certificate certificate : authority.issued()) {
      CertificateSummary summary = CertificateSummary.of(certificate);
      boolean revoked = authority.isRevoked(certificate);
      boolean oldCa = !authority.isSignedByNewestRoot(certificate);
      JsonObject object = summary.json();
      object.addProperty("revoked", revoked);
      object.addProperty("oldCa", oldCa);
      String text = summary.text() + (oldCa ? ", old CA" : "") + (revoked ? ", revoked" : "");
      options.output().answer(() -> text, () -> object);
    }
    return ExitCode.DONE;
  }
}
