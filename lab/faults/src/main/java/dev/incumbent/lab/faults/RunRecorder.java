package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.lab.faults.RegisterCalls.OpenCall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Records the history. It timestamps the lines that processes report with its own clock, which no
 * fault affects.
 *
 * <p>An operation that never returned has an unknown outcome and an infinite return time.
 * Thread-safe.
 */
final class RunRecorder implements AutoCloseable {
  /** The name of the coordinator's key-value store in the history. */
  private static final String COORDINATOR_STORAGE = "key-value";

  private final HistoryFile file;
  private final List<HistoryEvent> events = new ArrayList<>();
  private final Map<String, OpenCall> open = new TreeMap<>();
  private final RegisterCalls registers = new RegisterCalls();
  private final HeartbeatGapDetector gaps = new HeartbeatGapDetector();
  private final TreeMap<String, NodeStatus> nodes = new TreeMap<>();
  private final TreeMap<String, Holder> holders = new TreeMap<>();
  private final Set<HistoryEvent.RaftTerm> terms = new LinkedHashSet<>();
  private final Map<String, ClockReadings> clocks = new TreeMap<>();
  private final Set<String> exempt = new TreeSet<>();
  private final Set<String> awaitingOutput = new TreeSet<>();
  private long lastAcknowledgedCall;
  private long position;
  private boolean drained;
  private boolean closed;

  /** A node's latest reported status. */
  record NodeStatus(String address, long term, boolean ready, long atNanos) {}

  /** The process that last started work in an election. */
  record Holder(String process, long token, long atNanos) {}

  /** The first and last readings of a process's clock, each with the kernel's at the same time. */
  private record ClockReadings(long first, long firstKernel, long last, long lastKernel) {}

  RunRecorder(Path path) {
    file = new HistoryFile(path);
  }

  /** Records a line from a process. Does nothing after {@link #close}. */
  synchronized void receive(String process, String line) {
    if (closed) {
      return;
    }
    long now = System.nanoTime();
    String[] fields = line.split("\t", -1);
    switch (fields[0]) {
      case "call", "reading", "asking" ->
          open.put(process + "/" + fields[1], new OpenCall(process, List.of(fields), now));
      case "done", "read", "unread", "valid", "invalid" -> returned(process, fields, now);
      case "using" -> registers.called(process, fields, now);
      case "used" -> registers.returned(process, fields, now).ifPresent(this::add);
      case "observed" -> observed(process, fields);
      case "node" -> node(fields, now);
      case "granted", "finished", "committed" -> coordinator(fields, now);
      case "clock" -> {
        gaps.receive(process, now).ifPresent(this::add);
        clock(process, Long.parseLong(fields[1]), Long.parseLong(fields[2]));
      }
      case "handing-over" -> add(new HistoryEvent.HandoverAsked(fields[1], now));
      case "drained" -> drained = true;
      case "resync", "closed" -> {}
      default -> candidate(process, fields, now);
    }
    notifyAll();
  }

  private void candidate(String process, String[] fields, long now) {
    switch (fields[0]) {
      case "claimed" ->
          add(
              new HistoryEvent.Claimed(
                  process, fields[1], fields[2], Long.parseLong(fields[3]), now));
      case "elected" -> {
        long token = Long.parseLong(fields[2]);
        holders.put(fields[1], new Holder(process, token, now));
        add(new HistoryEvent.Elected(process, fields[1], token, now));
      }
      case "stop" ->
          add(new HistoryEvent.StopSeen(process, fields[1], Long.parseLong(fields[2]), now));
      case "returned" ->
          add(new HistoryEvent.WorkReturned(process, fields[1], Long.parseLong(fields[2]), now));
      case "ended" ->
          add(new HistoryEvent.EndTold(process, fields[1], Long.parseLong(fields[2]), now));
      default -> {}
    }
  }

  private void returned(String process, String[] fields, long now) {
    OpenCall call = open.remove(process + "/" + fields[1]);
    if (call == null) {
      throw new IllegalStateException(process + " returned from a call that it never made");
    }
    switch (fields[0]) {
      case "done" -> write(call, HistoryEvent.Outcome.valueOf(fields[2]), fields[3], now);
      case "read" -> add(read(call, fields, now));
      case "valid" -> add(valid(call, now));
      default -> {}
    }
  }

  private static HistoryEvent read(OpenCall call, String[] fields, long now) {
    return new HistoryEvent.Read(
        call.process(),
        call.fields().get(2),
        call.callNanos(),
        now,
        Boolean.parseBoolean(fields[2]),
        Long.parseLong(fields[3]));
  }

  private HistoryEvent valid(OpenCall call, long now) {
    return new HistoryEvent.Valid(
        call.process(),
        call.fields().get(2),
        Long.parseLong(call.fields().get(3)),
        !exempt.contains(call.process()),
        call.callNanos(),
        now);
  }

  private void write(OpenCall call, HistoryEvent.Outcome outcome, String version, long returned) {
    List<String> fields = call.fields();
    if (outcome == HistoryEvent.Outcome.OK && fields.get(2).equals(COORDINATOR_STORAGE)) {
      lastAcknowledgedCall = Math.max(lastAcknowledgedCall, call.callNanos());
    }
    add(
        new HistoryEvent.Write(
            call.process(),
            fields.get(2),
            fields.get(3),
            Long.parseLong(fields.get(4)),
            fields.get(5),
            call.callNanos(),
            returned,
            outcome,
            version.equals("-") ? Optional.empty() : Optional.of(Long.parseLong(version))));
  }

  private void clock(String process, long millis, long kernelMillis) {
    ClockReadings first =
        clocks.getOrDefault(process, new ClockReadings(millis, kernelMillis, 0, 0));
    clocks.put(
        process, new ClockReadings(first.first(), first.firstKernel(), millis, kernelMillis));
  }

  /** Returns how fast a process's clock has run, according to its reports. */
  synchronized ClockRate clockRate(String process) {
    ClockReadings readings = clocks.get(process);
    return readings == null
        ? ClockRate.NONE
        : new ClockRate(
            readings.last() - readings.first(), readings.lastKernel() - readings.firstKernel());
  }

  /** Exempts a process from the lease checks, because clock drift exceeds the assumed bound. */
  synchronized void exemptFromLeaseChecks(String process) {
    exempt.add(process);
  }

  /** Whether the lease checks apply to a process. */
  synchronized boolean isLeaseChecked(String process) {
    return !exempt.contains(process);
  }

  private void observed(String process, String[] fields) {
    boolean resync = fields[1].equals("resync");
    add(
        new HistoryEvent.Observed(
            process, resync, Long.parseLong(fields[2]), Integer.parseInt(fields[3]), fields[4]));
  }

  private void node(String[] fields, long now) {
    NodeStatus status =
        new NodeStatus(fields[1], Long.parseLong(fields[2]), Boolean.parseBoolean(fields[4]), now);
    NodeStatus before = nodes.put(fields[1], status);
    gaps.receive(fields[1], now).ifPresent(this::add);
    boolean leads = Boolean.parseBoolean(fields[3]);
    HistoryEvent.RaftTerm term = new HistoryEvent.RaftTerm(fields[1], status.term(), leads);
    boolean termChanged = before != null && before.term() != status.term();
    if (terms.add(term) || termChanged) {
      add(term);
    }
  }

  private void coordinator(String[] fields, long now) {
    position++;
    switch (fields[0]) {
      case "granted" ->
          add(
              new HistoryEvent.Granted(
                  fields[1], position, Long.parseLong(fields[2]), fields[3], fields[4]));
      case "finished" ->
          add(
              new HistoryEvent.Ended(
                  fields[1], position, Long.parseLong(fields[2]), fields[3], fields[4], now));
      default ->
          add(
              new HistoryEvent.Committed(
                  fields[1],
                  fields[2],
                  Long.parseLong(fields[3]),
                  Long.parseLong(fields[4]),
                  fields[5]));
    }
  }

  /** Records a process's exit. Its remaining lines are accepted until {@link #outputClosed}. */
  synchronized void killed(String process) {
    add(new HistoryEvent.Killed(process, System.nanoTime()));
    awaitingOutput.add(process);
  }

  /** Handles the end of a dead process's output: its pending writes stay unknown permanently. */
  synchronized void outputClosed(String process) {
    registers.killed(process).forEach(this::add);
    for (String key : List.copyOf(open.keySet())) {
      OpenCall call = open.get(key);
      if (call != null && call.process().equals(process)) {
        open.remove(key);
        if (call.fields().getFirst().equals("call")) {
          write(call, HistoryEvent.Outcome.UNKNOWN, "-", Long.MAX_VALUE);
        }
      }
    }
    awaitingOutput.remove(process);
    notifyAll();
  }

  /** Waits for the remaining output of all dead processes, and returns false on a timeout. */
  boolean awaitFinalOutput(long timeoutNanos) throws InterruptedException {
    return await(c -> c.awaitingOutput.isEmpty(), timeoutNanos);
  }

  synchronized void add(HistoryEvent event) {
    if (closed) {
      return;
    }
    events.add(event);
    file.add(event);
  }

  /**
   * Returns the ready Raft leader with the highest term, among the reports since the given time.
   */
  synchronized Optional<NodeStatus> findReadyNode(long sinceNanos) {
    return nodes.values().stream()
        .filter(n -> n.ready() && n.atNanos() >= sinceNanos)
        .max(Comparator.comparingLong(NodeStatus::term));
  }

  synchronized Optional<Holder> findHolder(String election) {
    return Optional.ofNullable(holders.get(election));
  }

  /**
   * Waits until the coordinator has acknowledged a write that was called after the given time.
   * Returns false on a timeout.
   */
  boolean awaitAcknowledged(long afterNanos, long timeoutNanos) throws InterruptedException {
    return await(c -> c.lastAcknowledgedCall > afterNanos, timeoutNanos);
  }

  boolean awaitDrained(long timeoutNanos) throws InterruptedException {
    return await(c -> c.drained, timeoutNanos);
  }

  /** Waits for a condition that is re-evaluated after each line. Returns false on a timeout. */
  synchronized boolean await(Predicate<RunRecorder> condition, long timeoutNanos)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeoutNanos;
    while (!condition.test(this)) {
      long remainingNanos = deadline - System.nanoTime();
      if (remainingNanos <= 0) {
        return false;
      }
      wait(remainingNanos / 1_000_000 + 1);
    }
    return true;
  }

  synchronized List<HistoryEvent> events() {
    return List.copyOf(events);
  }

  @Override
  public synchronized void close() {
    closed = true;
    file.close();
  }
}
