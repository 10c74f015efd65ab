package dev.incumbent.lab.peers;

import dev.incumbent.hosts.ProcessFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A candidate that executes {@link PeerCommands}, or a program that runs a command while it leads.
 * That command prints {@code elected}, and terminating it ends the work.
 */
final class CandidateProcess {
  /** A candidate's report that it has been elected. */
  record Elected(CandidateProcess leader, long nanos) {}

  private static final long TIMEOUT_SECONDS = 150;

  private final Process process;
  private final BlockingQueue<Elected> elected;
  private final BlockingQueue<Long> stops = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> writeOutcomes = new LinkedBlockingQueue<>();
  private final CountDownLatch queued = new CountDownLatch(1);

  private CandidateProcess(Process process, BlockingQueue<Elected> elected) {
    this.process = process;
    this.elected = elected;
  }

  static CandidateProcess start(List<String> command, Path log, BlockingQueue<Elected> elected)
      throws IOException {
    Redirect errors = Redirect.appendTo(log.toFile());
    Process process = new ProcessBuilder(command).redirectError(errors).start();
    CandidateProcess started = new CandidateProcess(process, elected);
    Thread reader = new Thread(started::readAll, "said");
    reader.setDaemon(true);
    reader.start();
    return started;
  }

  private void readAll() {
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        onLine(line.split(" ", -1), System.nanoTime());
      }
    } catch (IOException e) {
      System.err.println("it is heard no more: " + e);
    }
    // An exit counts as a stop, and as the outcome of a pending write.
    writeOutcomes.add("ENDED");
    stops.add(System.nanoTime());
  }

  private void onLine(String[] fields, long now) {
    switch (fields[0]) {
      case "elected" ->
          elected.add(new Elected(this, fields.length > 2 ? Long.parseLong(fields[2]) : now));
      case "queued" -> queued.countDown();
      case "stop" -> stops.add(Long.parseLong(fields[2]));
      case "late" -> writeOutcomes.add(fields[4]);
      default -> {
        // Other events are not measured.
      }
    }
  }

  boolean isAlive() {
    return process.isAlive();
  }

  void awaitQueued() throws InterruptedException {
    if (!queued.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("a standby did not join within " + TIMEOUT_SECONDS + " s");
    }
  }

  boolean hasStopped() {
    return !stops.isEmpty();
  }

  /** Kills the process and its descendants, and returns the time of the first signal. */
  long kill() {
    List<ProcessHandle> descendants = isAlive() ? process.descendants().toList() : List.of();
    long nanos = System.nanoTime();
    process.toHandle().destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
    return nanos;
  }

  /** Sends a signal to the process and its descendants. */
  void signal(String name) throws IOException, InterruptedException {
    signal(process, name);
  }

  static void signal(Process process, String name) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("kill", "-" + name));
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(it -> command.add(Long.toString(it.pid())));
    new ProcessBuilder(command).redirectError(Redirect.DISCARD).start().waitFor();
    if (name.equals("STOP")) {
      all.forEach(it -> ProcessFile.awaitStopped(it.pid()));
    }
  }

  /** Makes the leader resign gracefully, and returns the time at which its work ended. */
  long resign() throws InterruptedException {
    List<ProcessHandle> work = process.descendants().toList();
    stops.clear();
    if (work.isEmpty()) {
      send("release");
      return next(stops);
    }
    long now = System.nanoTime();
    work.forEach(ProcessHandle::destroy);
    return now;
  }

  /**
   * Resumes the process after a pause. Returns how long it still believed that it led, or a
   * negative number if it knew immediately that it did not.
   */
  long resume() throws IOException, InterruptedException {
    stops.clear();
    writeOutcomes.clear();
    // Sent before SIGCONT, so that it reads the command before any message from the coordinator.
    send("try");
    long now = System.nanoTime();
    signal("CONT");
    String outcome = next(writeOutcomes);
    long stopped = next(stops);
    return outcome.equals("IDLE") ? -1 : Math.max(0, stopped - now);
  }

  private void send(String command) {
    try {
      process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot say " + command, e);
    }
  }

  /** Takes the next element, waiting long enough for a lease to expire. */
  static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (next == null) {
      throw new IllegalStateException("nothing was said for " + TIMEOUT_SECONDS + " s");
    }
    return next;
  }
}
