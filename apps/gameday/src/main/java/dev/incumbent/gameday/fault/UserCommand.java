package dev.incumbent.gameday.fault;

import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.threads.internal.Daemon;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A running {@code --restart} or {@code --check} command. It has its own session and writes to a
 * file, so a restarted service outlives the game day and its terminal.
 */
public record UserCommand(GamedayConfig config, Process process, File log) {
  /** Far more is masked than quoted, so that the cut cannot separate a secret from its name. */
  private static final int MASKED_BYTES = 65_536;

  private static final int QUOTED_CHARS = 2_000;
  private static final int MAX_CHECK_MEGABYTES = 64;

  /** Starts the command without waiting, because it may itself be the restarted process. */
  public static UserCommand start(GamedayConfig config, String command, String node) {
    ProcessBuilder builder = config.runner().forUserCommand(inOwnSession(command));
    builder.environment().put("INCUMBENT_GAMEDAY_NODE", node);
    try {
      File log = Files.createTempFile("incumbent-gameday-", ".log").toFile();
      builder.redirectInput(new File("/dev/null")).redirectErrorStream(true).redirectOutput(log);
      return new UserCommand(config, builder.start(), log);
    } catch (IOException e) {
      throw new GameDayRefusedException("cannot start a command with a temporary log file: " + e);
    }
  }

  /** A shell that signals to this process group do not reach. macOS has no {@code setsid}. */
  static ProcessBuilder inOwnSession(String script) {
    String launcher = "exec $(command -v setsid) /bin/sh -c \"$1\"";
    return new ProcessBuilder("/bin/sh", "-c", launcher, "sh", script);
  }

  /**
   * Returns a command's leading words, for the plan. An option, variable or URL can hold a password
   * that no pattern recognizes, as in {@code mysql -pSECRET}.
   */
  public static String abbreviate(String command) {
    return command.strip().replaceFirst("(?s)(?<![^ ])(-|[^ ]*[^\\w./ -]).*", "...");
  }

  /** Runs the user's test of their data, and then kills whatever is left of it. */
  public static RuleResult check(GamedayConfig config, String command) throws InterruptedException {
    UserCommand check = start(config, command, "");
    Thread cleanup = Daemon.thread("incumbent-gameday-check", check::discard);
    Runtime.getRuntime().addShutdownHook(cleanup);
    try {
      Optional<String> exceeded = check.awaitEnd();
      String end = exceeded.orElseGet(check::state);
      boolean passed = exceeded.isEmpty() && check.process.exitValue() == 0;
      return RuleResult.of(RuleResult.DATA, passed, "the check " + end + check.quote());
    } finally {
      check.discard();
    }
  }

  /** Waits for the exit, or returns the limit that the command exceeded first. */
  private Optional<String> awaitEnd() throws InterruptedException {
    long start = System.nanoTime();
    while (!process.waitFor(10, TimeUnit.MILLISECONDS)) {
      if (log.length() > MAX_CHECK_MEGABYTES * 1_000_000L) {
        return Optional.of("printed more than " + MAX_CHECK_MEGABYTES + " MB");
      }
      if (System.nanoTime() - start > config.timeout().toNanos()) {
        return Optional.of("timed out after " + config.timeout().toMillis() + " ms");
      }
    }
    return Optional.empty();
  }

  /** Acts only once, because the process id can be reused by the time that the JVM exits. */
  private synchronized void discard() {
    if (log.delete() || process.isAlive()) {
      var descendants = process.descendants().toList();
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
      // A background process whose parent has exited is only found by its group.
      var _ = ProcessStopper.kill("KILL", "-" + process.pid());
    }
  }

  /** Says whether the command has exited, and how. */
  public String state() {
    return process.isAlive() ? "is still running" : "exited with " + process.exitValue();
  }

  /** Returns the end of the output as a suffix for a message, without secrets or control codes. */
  public String quote() {
    try (InputStream in = new FileInputStream(log)) {
      in.skipNBytes(Math.max(0, log.length() - MASKED_BYTES));
      String raw = new String(in.readNBytes(MASKED_BYTES), StandardCharsets.UTF_8);
      String text = config.runner().mask(raw).strip().replaceAll("\\r\\n", "\n").replace('\t', ' ');
      int cut = Math.max(0, text.length() - QUOTED_CHARS);
      String tail = text.substring(cut).replaceAll("[\\p{Cc}\\p{Cf}&&[^\\n]]", "?");
      return tail.isEmpty() ? "" : "; output:\n" + (cut > 0 ? "..." : "") + tail;
    } catch (IOException _) {
      return "; its output cannot be read";
    }
  }
}
