package dev.incumbent.cli.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.run.Launchers.Kind;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.DefaultSignals;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A command sees under {@code run} what it sees without it, except what the reference lists. */
@Tag("cli")
@Timeout(240)
final class TransparencyTest {
  /** Starts a command in an unusual state. Files hold the bytes, so that no locale changes them. */
  private static final String CALLER =
      """
      sub words { open my $file, '<', shift or die; local $/ = "\\0"; map { chomp; $_ } <$file> }
      %ENV = map { split /=/, $_, 2 } words('environment');
      umask 027;
      setpriority 0, 0, 1 + getpriority 0, 0;
      $SIG{$_} = 'IGNORE' for qw(HUP INT USR1);
      exec words('command');
      """;

  /** Names that a shell drops or sets, that Perl or Java read, and that the scripts use. */
  private static final List<String> NAMES =
      List.of(
          "spring.profiles.active",
          "a-b",
          "1st",
          "a b",
          "BASH_FUNC_f%%",
          "caf\u00e9",
          "_",
          "IFS",
          "PWD",
          "OLDPWD",
          "PPID",
          "SHLVL",
          "PS1",
          "PS4",
          "LINENO",
          "RANDOM",
          "UID",
          "LC_ALL",
          "LANG",
          "PERL_BADLANG",
          "PERL5LIB",
          "CLASSPATH",
          "TMPDIR",
          "HOME",
          "program",
          "root",
          "home",
          "vm",
          "java_home",
          "subcommand",
          "_INCUMBENT_CALLER_1",
          "_INCUMBENT_CALLER_9");

  private static final String ADDED =
      "variable INCUMBENT_(TOKEN|GRANT|ELECTION|CLUSTER|CANDIDATE|COORDINATOR)=.*";

  private record Seen(int exitCode, List<String> out, String err) {}

  @TempDir Path directory;
  private Launchers launchers;
  private final Map<String, String> environment =
      new TreeMap<>(Map.of("PATH", "/usr/bin:/bin", "INCUMBENT_JAVA", Launchers.JAVA));

  @BeforeEach
  void layOut() throws Exception {
    launchers = new Launchers(directory);
    Files.createFile(directory.resolve("in"));
  }

  @ParameterizedTest
  @EnumSource
  void aProbeSeesTheSame(Kind kind) throws Exception {
    Random random = new Random(kind.ordinal());
    NAMES.stream()
        .filter(_ -> kind == Kind.DISTRIBUTION || random.nextInt(3) > 0)
        .forEach(name -> environment.put(name, bytes(random, random.nextInt(20))));
    // More than fits in one variable.
    environment.putAll(Map.of("LARGE", bytes(random, 120_000), "EMPTY", ""));
    environment.put("JAVA_TOOL_OPTIONS", "  -Xmx200m\t-Da='b  c' ");
    Path probe = Path.of(getClass().getResource("probe.pl").toURI());
    List<String> command =
        List.of("perl", probe.toString(), "", "*", "--", "@a", bytes(random, 99));
    Files.writeString(directory.resolve("in"), bytes(random, 99), ISO_8859_1);

    Seen alone = call(command);
    Seen underRun = call(run(kind, command));

    assertThat(alone.exitCode()).as(alone.err()).isEqualTo(42);
    assertThat(underRun.exitCode()).as(underRun.err()).isEqualTo(42);
    assertThat(underRun.err()).endsWith("on stderr\n");
    List<String> seen = underRun.out().stream().filter(it -> !it.matches(ADDED)).toList();
    assertThat(without(alone.out(), seen)).as("lost").isEmpty();
    assertThat(without(seen, alone.out())).as("gained").isEmpty();
    assertThat(seen).isEqualTo(alone.out());
  }

  /** The election is named like the command that honours all options. */
  @ParameterizedTest
  @EnumSource(names = {"CHECKOUT", "DISTRIBUTION"})
  void theCommandsJvmOptionsDoNotApplyToRun(Kind kind) throws Exception {
    List<Integer> ports = Ports.free(2);
    environment.put(
        "JAVA_TOOL_OPTIONS",
        "-XX:+UseG1GC -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
            + ports.get(0));
    environment.put(
        "JDK_JAVA_OPTIONS",
        ("-Dcom.sun.management.jmxremote.port=%d -Dcom.sun.management.jmxremote.host=127.0.0.1"
                + " -Dcom.sun.management.jmxremote.authenticate=false")
            .formatted(ports.get(1)));
    environment.put("_JAVA_OPTIONS", "-Xms77m -Dorg.sqlite.tmpdir=\"a  b\"");
    Files.createDirectory(directory.resolve("a  b"));
    String script = "ls 'a  b'; exec \"$INCUMBENT_JAVA\" -XX:+PrintCommandLineFlags -version";

    Seen seen = call(run(kind, List.of("sh", "-c", script)));

    assertThat(seen.exitCode()).as(seen.err()).isZero();
    assertThat(String.join("\n", seen.out()))
        .contains("sqlitejdbc", "+UseG1GC", "HeapSize=80740352");
    assertThat(seen.err()).containsOnlyOnce("-Xms77m");
  }

  /** The JVM's first files would take the free descriptors, and the command would inherit them. */
  @ParameterizedTest
  @EnumSource(names = {"CHECKOUT", "DISTRIBUTION"})
  void aClosedStandardStreamBecomesTheNullDevice(Kind kind) throws Exception {
    List<String> closing = List.of("sh", "-c", "exec \"$@\" <&- >&- 2>&-", "sh");
    List<String> probe = List.of("sh", "-c", "readlink /proc/$$/fd/[012] | cat >streams");

    assertThat(call(join(closing, run(kind, probe))).exitCode()).isZero();
    assertThat(Files.readAllLines(directory.resolve("streams")))
        .containsExactly("/dev/null", "/dev/null", "/dev/null");
  }

  @Test
  void aHealthCommandGetsTheCallersEnvironment() throws Exception {
    environment.put("JAVA_TOOL_OPTIONS", "-Xmx200m");
    List<String> line = run(Kind.DISTRIBUTION, List.of("cat", "health"));
    line.addAll(2, List.of("--health", "env >new; mv new health"));

    assertThat(call(line).out())
        .contains("JAVA_TOOL_OPTIONS=-Xmx200m")
        .noneMatch(it -> it.matches("(_INCUMBENT|LC_ALL).*"));
  }

  @Test
  void warnsAsProcessOneUnlessTheImagesInitProcessCollectsOrphans() throws Exception {
    List<String> namespace =
        List.of("unshare", "--map-root-user", "--pid", "--fork", "--kill-child", "--mount-proc");
    String collected = "p=$(sh -c 'true & echo $!'); while [ -e /proc/$p ]; do sleep 0.05; done";

    Seen bare = call(join(namespace, run(Kind.DISTRIBUTION, List.of("true"))));
    Seen image = call(join(namespace, run(Kind.IMAGE, List.of("sh", "-c", collected))));

    assertThat(bare.err()).contains("'run' is process 1", "tini");
    assertThat(image).isEqualTo(new Seen(0, List.of(), ""));
  }

  private List<String> run(Kind kind, List<String> command) throws Exception {
    List<String> run = List.of("run", "server", "-q", "--coordinator", "jdbc:sqlite:e.db", "--");
    return join(launchers.command(kind), join(run, command));
  }

  private Seen call(List<String> command) throws Exception {
    write("command", command.stream());
    write("environment", environment.entrySet().stream().map(Object::toString));
    Process process =
        new ProcessBuilder(
                DefaultSignals.around(List.of("prlimit", "--nofile=700:900", "perl", "-e", CALLER)))
            .directory(directory.toFile())
            .redirectInput(directory.resolve("in").toFile())
            .redirectOutput(directory.resolve("out").toFile())
            .redirectError(directory.resolve("err").toFile())
            .start();
    try {
      assertThat(process.waitFor(100, TimeUnit.SECONDS)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    return new Seen(
        process.exitValue(),
        Files.readAllLines(directory.resolve("out"), ISO_8859_1),
        Files.readString(directory.resolve("err"), ISO_8859_1));
  }

  private void write(String file, Stream<String> words) throws Exception {
    Files.writeString(
        directory.resolve(file),
        words.map(it -> it + "\0").collect(Collectors.joining()),
        ISO_8859_1);
  }

  private static String bytes(Random random, int count) {
    return new String(random.ints(count, 1, 256).toArray(), 0, count);
  }

  private static List<String> without(List<String> lines, List<String> others) {
    return lines.stream().filter(it -> !others.contains(it)).toList();
  }

  private static List<String> join(List<String> first, List<String> second) {
    return new ArrayList<>(Stream.concat(first.stream(), second.stream()).toList());
  }
}
