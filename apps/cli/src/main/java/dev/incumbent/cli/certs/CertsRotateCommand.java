package dev.incumbent.cli.certs;

import dev.incumbent.certs.CertificateAuthority;
import dev.incumbent.certs.KeyedCertificate;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.core.access.Permission;
import dev.incumbent.core.access.Principal;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code certs rotate}: replaces the nodes' key or the CA. Each version of {@code node.pem} works
 * beside the one before it, so the nodes can receive it one at a time.
 */
@Command(
    name = "rotate",
    description = {
      "Gives node.pem a new key and certificate.",
      "To replace the CA, run 'rotate --new-ca', 'issue --renew' for each client, 'rotate', and"
          + " 'rotate --drop-old-ca'. Copy node.pem to every node after each rotate."
    })
public final class CertsRotateCommand implements Callable<Integer> {
  @Option(
      names = "--new-ca",
      description = "Instead, create a second CA, which signs from now on. Both are trusted.")
  private boolean newCa;

  @Option(names = "--drop-old-ca", description = "Instead, stop trusting the older CA.")
  private boolean dropOldCa;

  @Mixin private final CaOption ca = new CaOption();
  private final GlobalOptions options;

  public CertsRotateCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() {
    if (newCa && dropOldCa) {
      throw CommandFailedException.badInput(
          "--new-ca and --drop-old-ca are separate steps. Start with --new-ca");
    }
    try (CaDirectory directory = ca.open()) {
      if (newCa) {
        return addCa(directory);
      }
      return dropOldCa ? dropCa(directory) : replaceNodeKey(directory);
    }
  }

  /** Repeating it creates no third CA, but rewrites node.pem in case that failed. */
  private int addCa(CaDirectory directory) {
    KeyedCertificate node = directory.node();
    if (directory.authority().roots().size() == 1) {
      directory.authority().addRoot();
    }
    return save(
        directory,
        node,
        "node.pem trusts the old and the new CA.",
        "give each client a new credential (%s): incumbent certs issue NAME --renew --ca %s --out FILE\nThen: incumbent certs rotate"
            .formatted(String.join(", ", notReissued(directory)), directory.file()));
  }

  private int replaceNodeKey(CaDirectory directory) {
    // Fails if node.pem belongs to another CA.
    var _ = directory.findNode();
    List<String> waiting = notReissued(directory);
    if (!waiting.isEmpty()) {
      throw CommandFailedException.badInput(
          ("these clients trust only the old CA, and would reject the nodes: %s. For each, first run"
                  + " 'incumbent certs issue NAME --renew' or 'incumbent certs revoke NAME'")
              .formatted(String.join(", ", waiting)));
    }
    CertificateAuthority authority = directory.authority();
    KeyedCertificate node = authority.issue(CaDirectory.NODE, Permission.NODE.uri());
    return save(
        directory,
        node,
        "node.pem has a new key: " + CertificateSummary.of(node.certificate()).text() + ".",
        authority.roots().size() > 1
            ? "incumbent certs rotate --drop-old-ca"
            : "incumbent certs revoke node --keep-newest");
  }

  private int dropCa(CaDirectory directory) {
    KeyedCertificate node = directory.node();
    if (!directory.authority().isSignedByNewestRoot(node.certificate())) {
      throw CommandFailedException.badInput(
          "the old CA signed the certificate in node.pem. First run 'incumbent certs rotate', and"
              + " copy node.pem to every node");
    }
    directory.authority().dropOldRoots();
    directory.saveWith(node);
    return CertsCommand.report(
        options,
        "node.pem trusts only the newest CA.",
        directory.copyStep()
            + " Clients still trust the old CA: if a key was leaked, renew their credentials again.",
        CertificateSummary.of(node.certificate()).json());
  }

  /** Returns the clients that have a valid certificate of the old CA, and none of the new one. */
  private static List<String> notReissued(CaDirectory directory) {
    CertificateAuthority authority = directory.authority();
    List<String> reissued =
        authority.issued().stream()
            .filter(authority::isSignedByNewestRoot)
            .map(it -> Principal.of(it).name())
            .toList();
    return authority.issued().stream()
        .filter(it -> !authority.isRevoked(it) && !CertificateSummary.of(it).isExpired())
        .map(it -> Principal.of(it).name())
        .filter(name -> !name.equals(CaDirectory.NODE) && !reissued.contains(name))
        .distinct()
        .toList();
  }

  private int save(CaDirectory directory, KeyedCertificate node, String done, String then) {
    directory.saveWith(node);
    return CertsCommand.report(
        options,
        done,
        "%s\nThen: %s --ca %s".formatted(directory.copyStep(), then, directory.file()),
        CertificateSummary.of(node.certificate()).json());
  }
}
