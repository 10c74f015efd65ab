package dev.incumbent.hosts;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;

/**
 * Kills child processes, including paused ones, when this process exits for any reason. It is a
 * shell that reads process ids from a pipe, and kills them when the pipe closes.
 *
 * <p>The same shell sends signals. It is already running, so no process has to start between
 * reading the clock and sending the signal.
 *
 * <p>Thread-safe.
 */
public final class Watchdog implements AutoCloseable {
  private static final String SCRIPT =
      """
      trap '' INT TERM HUP
      pids=' '
      while read -r what pid; do
        case $what in
          watch) pids="$pids$pid " ;;
          forget) case $pids in *" $pid "*) pids="${pids%% $pid *} ${pids#* $pid }" ;; esac ;;
          *) kill -"$what" "$pid" 2>/dev/null && echo sent || echo failed ;;
        esac
      done
      for pid in $pids; do kill -KILL "$pid" 2>/dev/null; done
      exit 0
      """;

  private final Process shell;
  private final PrintStream commands;
  private final BufferedReader replies;

  public Watchdog() {
    try {
      shell = new ProcessBuilder("/bin/sh", "-c", SCRIPT).redirectError(Redirect.DISCARD).start();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot start /bin/sh to watch child processes: " + e.getMessage(), e);
    }
    commands = new PrintStream(shell.getOutputStream(), true, StandardCharsets.US_ASCII);
    replies =
        new BufferedReader(
            new InputStreamReader(shell.getInputStream(), StandardCharsets.US_ASCII));
  }

  /** Registers a process to be killed when this one exits. */
  void watch(long pid) {
    commands.println("watch " + pid);
  }

  /** Unregisters a process that has exited, because its id may be reused. */
  void forget(long pid) {
    commands.println("forget " + pid);
  }

  /** Sends a signal by name, and returns whether the process existed. */
  synchronized boolean signal(String signal, long pid) {
    commands.println(signal + " " + pid);
    try {
      return "sent".equals(replies.readLine());
    } catch (IOException e) {
      throw new UncheckedIOException("the shell that sends signals does not respond", e);
    }
  }

  /** Kills every process that is still registered. */
  @Override
  public void close() {
    commands.close();
    try {
      var _ = shell.waitFor();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
