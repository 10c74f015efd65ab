package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives the processes that a test starts an archive of their classes, as the launcher does for its
 * own: to load classes is most of what a short process does.
 */
public final class ClassArchive implements BeforeAllCallback {
  /** Where {@code ChildProcesses} looks for the option. */
  private static final String PROPERTY = "incumbent.archive";

  private static final String CLASS_PATH = "java.class.path";
  private static final Path FOLDER = Path.of("target", "archive").toAbsolutePath();

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    offerOnce();
  }

  /** An archive holds classes of jars only, and counts where the class path begins with these. */
  private static synchronized void offerOnce() throws Exception {
    if (System.getProperty(PROPERTY) == null) {
      List<String> entries = List.of(System.getProperty(CLASS_PATH).split(File.pathSeparator, -1));
      List<String> jars = entries.stream().filter(it -> it.endsWith(".jar")).toList();
      List<String> jarsFirst = Stream.concat(jars.stream(), entries.stream()).distinct().toList();
      System.setProperty(CLASS_PATH, String.join(File.pathSeparator, jarsFirst));
      System.setProperty(PROPERTY, optionFor(jars));
    }
  }

  /** The option of a JVM that has this one's class path. */
  public static String option() {
    return System.getProperty(PROPERTY, "-Xshare:auto");
  }

  /** The option of a JVM whose class path begins with these jars; makes the archive if need be. */
  public static synchronized String optionFor(List<String> jars) throws Exception {
    String path = String.join(File.pathSeparator, jars);
    Path archive = Files.createDirectories(FOLDER).resolve("classes.jsa");
    String option = "-XX:SharedArchiveFile=" + archive;
    boolean fits = java("-Xshare:on", option, "-cp", path, "-version") == 0;
    if (!fits) {
      Path list = FOLDER.resolve("classes.txt");
      Path made = FOLDER.resolve("made.jsa");
      String whole = path + File.pathSeparator + System.getProperty(CLASS_PATH);
      require(java("-XX:DumpLoadedClassList=" + list, "-cp", whole, UsualWork.class.getName()));
      require(
          java(
              "-Xshare:dump",
              "-XX:SharedClassListFile=" + list,
              "-XX:SharedArchiveFile=" + made,
              "-cp",
              path));
      Files.move(made, archive, StandardCopyOption.ATOMIC_MOVE);
    }
    return option;
  }

  private static void require(int exitCode) throws Exception {
    assertThat(exitCode).as("%s", Files.readString(FOLDER.resolve("log"))).isZero();
  }

  private static int java(String... arguments) throws Exception {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    line.add(
        "--enable-native-access=ALL-UNNAMED"); // It must be the same where the archive is used.
    line.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(line)
            .redirectErrorStream(true)
            .redirectOutput(FOLDER.resolve("log").toFile())
            .start();
    try {
      assertThat(process.waitFor(4, TimeUnit.MINUTES)).as("ends; see %s", FOLDER).isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Loads what nodes and commands need. What the commands answer is for the tests to judge. */
  static final class UsualWork {
    private UsualWork() {}

    public static void main(String[] arguments) throws Exception {
      List<Integer> ports = Ports.free(2);
      String address = "127.0.0.1:" + ports.get(0);
      try (TemporaryDirectory folder = new TemporaryDirectory("incumbent-archive-")) {
        Path data = folder.path().resolve("node");
        Node node =
            Node.start(NodeConfig.of(address, data).raftPort(ports.get(1)).bootstrap(true).build());
        try (node) {
          use("jdbc:sqlite:" + folder.path().resolve("elections.db"));
          use("incumbent://" + address);
        }
      }
      System.exit(0);
    }

    private static void use(String uri) {
      CommandLineRun.at(uri, "run", "orders", "--wait=60s", "--", "true");
      CommandLineRun.at(uri, "show", "orders", "--json");
    }
  }
}
