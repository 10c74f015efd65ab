package dev.incumbent.cli.supervisor;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.DefaultSignals;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Real processes for the supervisor's tests: starts them, signals them, reads what they left. */
final class Rig {
  static final Duration BOUND = Duration.ofSeconds(30);

  /** Time enough for a slow machine to start a command in, and to test how it ends. */
  static final long SOON = 5_000;

  static final Duration GRACE = Duration.ofMillis(400);

  /** The time from the deadline to the end of the lease: what SIGKILL may not overstep. */
  static final Duration MARGIN = Duration.ofMillis(500);

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();
  private final List<Supervisor> supervisors = new ArrayList<>();

  Rig(Path directory) {
    this.directory = directory;
  }

  static long inMillis(long millis) {
    return System.nanoTime() + Duration.ofMillis(millis).toNanos();
  }

  SupervisorConfig config(String... command) {
    return new SupervisorConfig(
        List.of(command), Map.of(), GRACE, Duration.ZERO, MARGIN, System::nanoTime);
  }

  Supervisor supervise(long deadlineNanos, String... command) throws IOException {
    return supervise(Perl.find(), config(command), deadlineNanos);
  }

  Supervisor supervise(Perl perl, SupervisorConfig config, long deadlineNanos) throws IOException {
    TimeReading now = TimeReading.take(System::nanoTime);
    Supervisor supervisor = Supervisor.start(perl, config, deadlineNanos, now);
    supervisors.add(supervisor);
    return supervisor;
  }

  /**
   * Keeps the deadline moving until the command is as far as the test wants it, however slow the
   * machine; returns the deadline that then stands.
   */
  static long settle(Supervisor supervisor, BooleanSupplier farEnough) {
    long[] deadlineNanos = {0};
    Await.until(
        "far enough",
        () -> {
          boolean done = farEnough.getAsBoolean();
          deadlineNanos[0] = inMillis(SOON);
          supervisor.extend(deadlineNanos[0]);
          return done;
        });
    return deadlineNanos[0];
  }

  /** A shell that has nothing of the test runner's own stdin and stdout. */
  static String[] shell(String script) {
    return new String[] {"sh", "-c", "exec </dev/null >/dev/null 2>&1; " + script};
  }

  String[] job(Path stamps, String... options) throws IOException {
    List<String> line =
        new ArrayList<>(List.of("perl", resource("job.pl").toString(), stamps.toString()));
    line.addAll(List.of(options));
    return line.toArray(String[]::new);
  }

  Perl perlWith(String module, String argument) throws IOException {
    Path file = resource(module + ".pm");
    String use = argument.isEmpty() ? "-M" + module : "-M" + module + "=" + argument;
    return new Perl(Perl.find().binary(), List.of("-I" + file.getParent(), use));
  }

  Path resource(String name) throws IOException {
    Path file = directory.resolve(name);
    try (InputStream in = Rig.class.getResourceAsStream(name)) {
      Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
    }
    return file;
  }

  /** The command line of a wrapper in a JVM of its own. */
  List<String> wrapper(long leadMillis, String... command) {
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    line.add("-Dsettled=" + directory.resolve("settled"));
    line.addAll(List.of("-cp", System.getProperty("java.class.path")));
    line.add(WrapperMain.class.getName());
    line.addAll(List.of(Long.toString(leadMillis), Long.toString(GRACE.toMillis())));
    line.addAll(List.of(command));
    return line;
  }

  Talk start(ProcessBuilder builder) throws IOException {
    Process process = builder.command(DefaultSignals.around(builder.command())).start();
    processes.add(process);
    return new Talk(process);
  }

  Talk startWrapper(long leadMillis, String... command) throws IOException {
    return start(new ProcessBuilder(wrapper(leadMillis, command)));
  }

  /** Tells the wrapper to let its deadline stand, and returns it. */
  long settle(Talk wrapper) throws IOException {
    Files.createFile(directory.resolve("settled"));
    return Long.parseLong(wrapper.line("settled")[1]);
  }

  static void signal(String name, long pid) {
    ProcessSignals.send(name, pid);
  }

  private static int perl(String program) throws Exception {
    return new ProcessBuilder("perl", "-e", program).start().waitFor();
  }

  static boolean isAlive(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      return !stat.substring(stat.lastIndexOf(')')).startsWith(") Z");
    } catch (IOException _) {
      return false;
    }
  }

  static CommandEnd end(Supervisor supervisor) throws Exception {
    return supervisor.ended().get(BOUND.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Ends what it started. */
  void end() throws Exception {
    for (Supervisor supervisor : supervisors) {
      // It may have been left stopped, or have ended.
      perl("kill 'CONT', " + supervisor.watchdogPid());
      supervisor.close();
    }
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }
}
