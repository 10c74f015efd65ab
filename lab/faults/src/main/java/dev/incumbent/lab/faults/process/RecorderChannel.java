package dev.incumbent.lab.faults.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A process's channel to the run's recorder, whose clock no fault affects. The recorder
 * acknowledges each line after timestamping it. A line sent before a call is therefore stamped
 * before the call, and a line sent after it is stamped after it.
 *
 * <p>This process halts when the recorder exits. Thread-safe.
 */
final class RecorderChannel {
  private static final String ACK = "ok";

  private final PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
  private final BlockingQueue<String> acks = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> commands = new LinkedBlockingQueue<>();
  private final AtomicLong calls = new AtomicLong();

  RecorderChannel() {
    Thread reader = new Thread(this::read, "faults-wire");
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        (line.equals(ACK) ? acks : commands).add(line);
      }
    } catch (IOException _) {
      // The recorder has exited. Treat this like the end of the stream.
    }
    Runtime.getRuntime().halt(0);
  }

  /** Sends a line and waits until the recorder has timestamped it. */
  synchronized void report(Object... fields) {
    StringBuilder line = new StringBuilder();
    for (Object field : fields) {
      line.append(line.length() == 0 ? "" : "\t").append(field);
    }
    out.print(line.append('\n'));
    out.flush();
    boolean interrupted = false;
    while (true) {
      try {
        var _ = acks.take();
        break;
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reports that this process is ready. This line is not acknowledged. */
  synchronized void ready() {
    out.print("ready \n");
    out.flush();
  }

  /** Returns a call id that is unique within this process. */
  long nextCall() {
    return calls.incrementAndGet();
  }

  /** Waits for the recorder's next command. */
  String nextCommand() throws InterruptedException {
    return commands.take();
  }
}
