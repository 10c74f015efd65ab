package dev.incumbent.cli;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import picocli.CommandLine.IVersionProvider;

/**
 * The version and, if the build knew it, the commit. Scripts read the second word.
 *
 * <p>The commit is known in a git checkout or a {@code git archive}. Its hash ends in {@code
 * -dirty} if tracked files had uncommitted changes.
 */
public final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    String version = Version.class.getPackage().getImplementationVersion();
    return new String[] {"incumbent " + (version == null ? "(unpackaged)" : version + commit())};
  }

  private static String commit() {
    try {
      URL self = Version.class.getResource("Version.class");
      String commit =
          self != null && self.openConnection() instanceof JarURLConnection jar
              ? jar.getMainAttributes().getValue("Source-Commit")
              : null;
      return commit == null || commit.isEmpty() ? "" : " (commit " + commit + ")";
    } catch (IOException _) {
      return "";
    }
  }
}
