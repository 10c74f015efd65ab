package dev.incumbent.cli.supervisor;

import dev.incumbent.cli.ProcessText;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The Perl interpreter that runs the watchdog.
 *
 * @param binary the program
 * @param options given to it before the script
 */
record Perl(Path binary, List<String> options) {
  private static final String SCRIPT = "watchdog.pl";
  private static final Pattern READY = Pattern.compile("^ready \\d+$", Pattern.MULTILINE);
  private static final Duration CHECK_BOUND = Duration.ofSeconds(10);

  /** Finds an interpreter. {@link #requireUsable} checks that it can run the watchdog. */
  static Perl find() throws SupervisorUnavailableException {
    String system = System.getProperty("os.name");
    if (!system.equals("Linux")) {
      throw new SupervisorUnavailableException(
          "'run' requires Linux, and this is "
              + system
              + ". Use a Linux container or WSL, or elect from your program with the library or"
              + " 'incumbent agent'");
    }
    String path = System.getenv().getOrDefault("PATH", "") + ":/usr/bin:/bin";
    return find(path, Path.of("/proc"));
  }

  static Perl find(String path, Path proc) throws SupervisorUnavailableException {
    if (!Files.isReadable(proc.resolve("self/stat"))) {
      throw new SupervisorUnavailableException("/proc/self/stat is not readable. Mount /proc");
    }
    for (String directory : path.split(":", -1)) {
      // Unlike a Path, a File tolerates a directory whose name the locale cannot decode.
      File candidate = new File(directory, "perl");
      if (!directory.isEmpty() && candidate.canExecute()) {
        return new Perl(candidate.toPath(), List.of());
      }
    }
    throw new SupervisorUnavailableException(
        "perl is not in PATH. Install it; Debian's perl-base package is enough");
  }

  void requireUsable() throws SupervisorUnavailableException {
    String answer;
    try {
      answer = run(CHECK_BOUND, "check");
    } catch (IOException e) {
      answer = String.valueOf(e.getMessage());
    }
    if (!READY.matcher(answer).find()) {
      throw new SupervisorUnavailableException(
          binary + " cannot run the watchdog process: " + answer.strip());
    }
  }

  static byte[] script() throws IOException {
    try (InputStream in = Perl.class.getResourceAsStream(SCRIPT)) {
      if (in == null) {
        throw new IOException("the resource " + SCRIPT + " is missing");
      }
      return in.readAllBytes();
    }
  }

  /** Runs the script from stdin, and returns its combined stdout and stderr. */
  String run(Duration bound, String... arguments) throws IOException {
    byte[] script = script();
    Process process = builder("-", arguments).redirectErrorStream(true).start();
    try {
      try (OutputStream in = process.getOutputStream()) {
        in.write(script);
      } catch (IOException _) {
        // Perl exited before reading the whole script. Its output gives the reason.
      }
      if (!process.waitFor(bound.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException("no answer within " + bound.toMillis() + " ms");
      }
      // The output fits in the pipe's buffer, so it is safe to read it after the exit.
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + binary, e);
    } finally {
      process.destroyForcibly();
    }
  }

  /** Builds a process that runs the script without the user's {@code PERL*} variables. */
  ProcessBuilder builder(String script, String... arguments) {
    List<String> line = new ArrayList<>();
    line.add(binary.toString());
    line.addAll(options);
    line.add(script);
    line.addAll(List.of(arguments));
    ProcessBuilder builder = ProcessText.inCallerEnvironment(new ProcessBuilder(line));
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("PERL"));
    // Suppresses the warning about a missing locale.
    environment.put("PERL_BADLANG", "0");
    return builder;
  }
}
