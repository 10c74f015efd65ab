package dev.incumbent.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs short commands and waits for them. */
public final class Shell {
  private Shell() {}

  /** A command's exit code, and its stdout and stderr combined. */
  public record Output(int code, String text) {
    public boolean ok() {
      return code == 0;
    }
  }

  /** Runs a command and returns its result, whatever the exit code. */
  public static Output ask(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String text =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      return new Output(process.waitFor(), text);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + command.getFirst(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running " + command, e);
    }
  }

  /** Runs a command and returns its output. Throws if the exit code is not 0. */
  public static String run(List<String> command) {
    Output output = ask(command);
    if (!output.ok()) {
      throw new IllegalStateException(
          String.join(" ", command) + " failed with " + output.code() + ": " + output.text());
    }
    return output.text();
  }

  public static String run(String... command) {
    return run(List.of(command));
  }
}
