package dev.incumbent.cli.certs;

import com.google.gson.JsonObject;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.certs.Validity;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.core.access.Permission;
import dev.incumbent.core.access.Principal;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code certs issue}: creates one client's credential. */
@Command(
    name = "issue",
    description = {
      "Creates a client's credential: one PEM file with a new private key.",
      "The prefix 'orders/' matches orders/eu and the job orders.settle. 'orders' also matches"
          + " orders itself, but not orders-archive. 'orders*' matches all of them.",
      "The first two also match the shards of the group orders, and 'orders' the job orders."
          + " 'job/nightly' matches the job but not the election nightly. '*' matches every election."
    })
public final class CertsIssueCommand implements Callable<Integer> {
  private static final long MAX_DAYS = Validity.DEFAULT.toDays();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "The client's name in notes and the audit log. It owns the client's sessions.")
  private String name = "";

  @Option(
      names = "--lead",
      paramLabel = "PREFIX",
      description = "Allow campaigning in these elections, and using their keys. Repeatable.")
  private List<String> lead = new ArrayList<>();

  @Option(
      names = "--operate",
      paramLabel = "PREFIX",
      description =
          "Allow operator commands on these elections, and reading their keys. Repeatable.")
  private List<String> operate = new ArrayList<>();

  @Option(
      names = "--observe",
      description = "Allow reading the status and who leads. Every other permission includes this.")
  private boolean observe;

  @Option(
      names = "--admin",
      description = "Allow everything, including backup, raise-floor and membership changes.")
  private boolean admin;

  @Option(
      names = "--renew",
      description = "Keep the permissions and the lifetime of the newest certificate of this name.")
  private boolean renew;

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "How long it is valid. Default: until the CA expires.")
  private @Nullable Long days;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Write it to this file, with mode 0600. Default: print it on stdout.")
  private @Nullable Path out;

  @Option(
      names = "--force",
      description = "Replace the --out file if it is this name's credential.")
  private boolean force;

  @Mixin private final CaOption ca = new CaOption();
  private final GlobalOptions options;

  public CertsIssueCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    requireValidOptions();
    List<Permission> given = givenPermissions();
    if (out != null) {
      requireWritable(out);
    }
    try (CaDirectory directory = ca.open()) {
      List<Permission> permissions = renew ? Principal.of(newest(directory)).permissions() : given;
      boolean isReissue = !directory.issuedTo(name).isEmpty();
      KeyedCertificate issued =
          directory
              .authority()
              .issue(
                  name,
                  permissions.stream().map(Permission::uri).distinct().toList(),
                  Validity.of(lifetime(directory)));
      CertificateSummary summary = CertificateSummary.of(issued.certificate());
      if (summary.isExpired()) {
        throw CommandFailedException.badInput(
            "the CA has expired. Replace it with 'incumbent certs rotate --new-ca'");
      }
      directory.save();
      String retire =
          isReissue
              ? " Earlier certificates of this name stay valid until: incumbent certs revoke %s --keep-newest --ca %s"
                  .formatted(name, directory.file())
              : "";
      return deliver(directory.authority().credential(issued), summary, retire);
    }
  }

  private void requireValidOptions() {
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9._@/-]{0,63}")) {
      throw CommandFailedException.badInput(
          "name '%s' is invalid: allowed 1 to 64 ASCII letters, digits and . _ @ / -"
              .formatted(name));
    }
    if (name.equals(CaDirectory.NODE)) {
      throw CommandFailedException.badInput(
          "the name 'node' is reserved for node.pem. Replace that with 'incumbent certs rotate'");
    }
    if (days != null && (days < 1 || days > MAX_DAYS)) {
      throw CommandFailedException.badInput(
          "--days " + days + " is out of range: allowed 1 to " + MAX_DAYS);
    }
  }

  private List<Permission> givenPermissions() {
    List<Permission> given = new ArrayList<>();
    lead.forEach(prefix -> given.add(Permission.lead(prefix)));
    operate.forEach(prefix -> given.add(Permission.operate(prefix)));
    if (observe) {
      given.add(Permission.OBSERVE);
    }
    if (admin) {
      given.add(Permission.ADMIN);
    }
    if (given.isEmpty() != renew) {
      throw CommandFailedException.badInput(
          renew
              ? "--renew keeps the permissions. To change them, leave it out"
              : "no permission is given: expected --lead, --operate, --observe, --admin or --renew");
    }
    return given;
  }

  /** Checked before the CA records anything. Even --force replaces no other name's key. */
  private void requireWritable(Path file) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      if (!force) {
        throw CommandFailedException.badInput(
            "'" + file + "' already exists. Choose another file, or pass --force to replace it");
      }
      if (!Principal.of(CaDirectory.parse(file).certificates().getFirst()).name().equals(name)) {
        throw CommandFailedException.badInput(
            "'%s' is not a credential of '%s'. Choose another file".formatted(file, name));
      }
    }
    Path directory = KeyFiles.directoryOf(file);
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw CommandFailedException.badInput(
          "cannot write '" + file + "': expected a file in a writable directory");
    }
  }

  /** A certificate that ends with its CA had no limit of its own. */
  private Duration lifetime(CaDirectory directory) {
    if (days != null || !renew) {
      return Duration.ofDays(days == null ? MAX_DAYS : days);
    }
    Validity before = Validity.of(newest(directory));
    return directory.authority().roots().stream()
            .anyMatch(root -> Validity.of(root).notAfter().equals(before.notAfter()))
        ? Validity.DEFAULT
        : before.lifetime();
  }

  private X509Certificate newest(CaDirectory directory) {
    List<X509Certificate> issued = directory.issuedTo(name);
    if (issued.isEmpty() || directory.authority().isRevoked(issued.getLast())) {
      throw CommandFailedException.badInput(
          "'%s' is unknown to this CA, or revoked. Give its permissions instead of --renew"
              .formatted(name));
    }
    return issued.getLast();
  }

  private int deliver(String pem, CertificateSummary summary, String retire) {
    String done = "Issued " + summary.text() + ".";
    String next =
        "give the file to the client, and set INCUMBENT_CREDENTIAL=FILE or add ?credential=FILE to"
            + " its URI."
            + retire;
    JsonObject details = summary.json();
    if (out == null) {
      details.addProperty("credential", pem);
      options.output().answer(pem::strip, () -> details);
      options.output().aside(done + " It has a private key: restrict the file with chmod 600.");
      options.output().aside("Next: " + next);
      return ExitCode.DONE;
    }
    if (force) {
      KeyFiles.replace(out, pem);
    } else {
      KeyFiles.create(out, pem);
    }
    details.addProperty("file", out.toString());
    return CertsCommand.report(options, done + " Wrote " + out + ".", next, details);
  }
}
