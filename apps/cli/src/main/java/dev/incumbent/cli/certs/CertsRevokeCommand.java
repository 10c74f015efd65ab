package dev.incumbent.cli.certs;

import com.google.gson.JsonObject;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code certs revoke}: adds a name's certificates to the revocation list in {@code node.pem}. */
@Command(
    name = "revoke",
    description =
        "Revokes every certificate issued under a name so far, and rewrites the node.pem beside"
            + " the CA. A node enforces it as soon as it has that file.")
public final class CertsRevokeCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "NAME", description = "The credential's name.")
  private String name = "";

  @Option(
      names = "--keep-newest",
      description = "Keep the newest certificate of this name, which replaces the others.")
  private boolean keepNewest;

  @Mixin private final CaOption ca = new CaOption();
  private final GlobalOptions options;

  public CertsRevokeCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    try (CaDirectory directory = ca.open()) {
      List<X509Certificate> issued = directory.issuedTo(name);
      if (issued.isEmpty()) {
        String message =
            "this CA has issued no certificate to '%s'. List the names with 'incumbent certs show %s'"
                .formatted(name, directory.file());
        throw CommandFailedException.of(new Failure(FailureCode.NOT_FOUND, message, name, ""));
      }
      KeyedCertificate node = directory.node();
      List<X509Certificate> revoked = keepNewest ? issued.subList(0, issued.size() - 1) : issued;
      if (revoked.contains(node.certificate())) {
        throw CommandFailedException.badInput(
            "revoking the certificate in node.pem would stop the cluster. Run 'incumbent certs"
                + " rotate', copy node.pem to every node, and then revoke with --keep-newest");
      }
      directory.authority().revoke(revoked::contains);
      directory.saveWith(node);

      JsonObject details = new JsonObject();
      details.addProperty("name", name);
      details.addProperty("revoked", revoked.size());
      return CertsCommand.report(
          options,
          "Revoked %s of the %s certificates of '%s'."
              .formatted(revoked.size(), issued.size(), name),
          directory.copyStep() + " Until then, a node still accepts these certificates.",
          details);
    }
  }
}
