package dev.incumbent.lab.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads the driver's commands, one per line, until {@code end} or the end of the stream. */
public final class StdinCommands {
  private static final String END = "end";

  /** Executes commands. */
  public interface Worker {
    /**
     * Executes one command, split at spaces. The next is not read until this returns.
     *
     * @throws IllegalArgumentException if the command is unknown
     */
    void obey(String[] command) throws Exception;
  }

  private StdinCommands() {}

  /** Executes each command from stdin. */
  public static void read(Worker worker) throws Exception {
    read(System.in, worker);
  }

  /** Executes each command from a stream. */
  public static void read(InputStream in, Worker worker) throws Exception {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      String command = lines.readLine();
      while (command != null && !command.equals(END)) {
        worker.obey(command.split(" ", -1));
        command = lines.readLine();
      }
    }
  }

  /**
   * Executes the commands from a stream on a new daemon thread.
   *
   * @param end runs after the last command
   */
  public static void readBeside(InputStream in, Worker worker, Runnable end) {
    Thread reader =
        new Thread(
            () -> {
              try {
                read(in, worker);
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              } catch (IOException e) {
                throw new UncheckedIOException("cannot read orders", e);
              } catch (RuntimeException e) {
                throw e;
              } catch (Exception e) {
                throw new IllegalStateException("an order failed", e);
              }
              end.run();
            },
            "orders");
    reader.setDaemon(true);
    reader.start();
  }

  /** Returns the exception that a worker throws for an unknown command. */
  public static IllegalArgumentException unknown(String command) {
    return new IllegalArgumentException("order '" + command + "' is unknown");
  }
}
