package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.BusyClients;
import dev.incumbent.lab.harness.StdinCommands;
import dev.incumbent.lab.harness.SteadyWriter;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntFunction;

/**
 * Executes the driver's commands in a peer's candidate process. They arrive on stdin:
 *
 * <ul>
 *   <li>{@code WORK CLIENTS MILLIS}: runs that workload.
 *   <li>{@code release}: releases the election, and campaigns again.
 *   <li>{@code begin}, {@code first NANOS} and {@code rest}: see {@link SteadyWriter}.
 *   <li>{@code try}: writes once, if the process still believes that it leads.
 *   <li>{@code end}, or the end of stdin: a standby exits immediately, and a leader after it has
 *       released the election.
 * </ul>
 *
 * <p>{@code try} and the steady writer's commands are not queued, and use the most recent
 * leadership. Thread-safe.
 */
final class PeerCommands {
  private static final String END = "end";
  private static final String LOST = "lost";
  private static final String WRITE = "write";

  private final BlockingQueue<String> pending = new LinkedBlockingQueue<>();
  private final Object lock = new Object();
  private Optional<IntFunction<BusyClients.Work>> write = Optional.empty();
  private Optional<SteadyWriter> steadyWriter = Optional.empty();
  private boolean leading;
  private boolean believesItLeads;
  private long lastToken;
  private long lostNanos;

  /** Starts reading commands in the background. */
  static PeerCommands fromStdin() {
    PeerCommands commands = new PeerCommands();
    StdinCommands.readBeside(System.in, commands::dispatch, commands::shutDown);
    LedgerWriter.startIfConfigured(commands::believesItLeads);
    return commands;
  }

  private boolean believesItLeads() {
    synchronized (lock) {
      return believesItLeads;
    }
  }

  private void dispatch(String[] fields) {
    switch (fields[0]) {
      case "begin" -> {
        steadyWriter.ifPresent(SteadyWriter::rest);
        steadyWriter = write().map(w -> SteadyWriter.begin(w.apply(0), System.out::println));
      }
      case "first" -> steadyWriter.ifPresent(s -> s.tellFirstAfter(Long.parseLong(fields[1])));
      case "rest" -> steadyWriter.ifPresent(SteadyWriter::rest);
      case "try" -> tryStaleWrite();
      default -> pending.add(String.join(" ", fields));
    }
  }

  private Optional<IntFunction<BusyClients.Work>> write() {
    synchronized (lock) {
      return write;
    }
  }

  /**
   * Prints {@code late TOKEN CALL RETURN OUTCOME}. The outcome is OK, FAILED, or IDLE if the
   * process knew that it no longer leads, which a workload signals with a {@link
   * CancellationException}.
   */
  private void tryStaleWrite() {
    Optional<IntFunction<BusyClients.Work>> work;
    long token;
    synchronized (lock) {
      work = write.filter(_ -> believesItLeads);
      token = lastToken;
    }
    long startNanos = System.nanoTime();
    String outcome = "IDLE";
    if (work.isPresent()) {
      try {
        work.get().apply(0).once();
        outcome = "OK";
      } catch (CancellationException _) {
        outcome = "IDLE";
      } catch (Exception _) {
        outcome = "FAILED";
      }
    }
    System.out.println(
        "late " + token + " " + startNanos + " " + System.nanoTime() + " " + outcome);
  }

  private void shutDown() {
    steadyWriter.ifPresent(SteadyWriter::rest);
    synchronized (lock) {
      if (!leading) {
        System.exit(0);
      }
      pending.add(END);
    }
  }

  /**
   * Reports the election, and runs the requested workloads until another command arrives or the
   * leadership is lost. Returns whether to campaign again.
   *
   * @param workloads the workloads by command name
   */
  boolean lead(long token, long electedNanos, Map<String, IntFunction<BusyClients.Work>> workloads)
      throws InterruptedException {
    onElected(token, workloads);
    System.out.println("elected " + token + " " + electedNanos);
    String command = pending.take();
    for (String[] fields = split(command);
        workloads.containsKey(fields[0]);
        fields = split(command)) {
      IntFunction<BusyClients.Work> work = workloads.get(fields[0]);
      System.out.println(
          BusyClients.run(Integer.parseInt(fields[1]), Long.parseLong(fields[2]), work));
      command = pending.take();
    }
    boolean keepRunning = !command.equals(END);
    System.out.println("stop " + token + " " + stopNanos());
    return keepRunning;
  }

  private void onElected(long token, Map<String, IntFunction<BusyClients.Work>> workloads) {
    synchronized (lock) {
      // The loss of an earlier leadership must not end this one.
      pending.removeIf(LOST::equals);
      write = Optional.ofNullable(workloads.get(WRITE));
      leading = true;
      believesItLeads = true;
      lastToken = token;
    }
  }

  /** The time at which the process stopped believing that it leads. */
  private long stopNanos() {
    synchronized (lock) {
      long nanos = believesItLeads ? System.nanoTime() : lostNanos;
      believesItLeads = false;
      return nanos;
    }
  }

  /**
   * Called when the client reports that the leadership has ended. Does nothing if the process does
   * not lead.
   */
  void onLost(long atNanos) {
    synchronized (lock) {
      if (believesItLeads) {
        believesItLeads = false;
        lostNanos = atNanos;
        pending.add(LOST);
      }
    }
  }

  private static String[] split(String command) {
    return command.split(" ", -1);
  }

  /** Called when the process has released the election, or knows that it has lost it. */
  void released(long token) {
    System.out.println("ended " + token + " " + System.nanoTime() + " released");
    synchronized (lock) {
      leading = false;
      if (pending.contains(END)) {
        System.exit(0);
      }
    }
  }
}
