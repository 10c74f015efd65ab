package dev.incumbent.core.node;

import dev.incumbent.core.codec.LogEntryCodec;
import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.HostConfig.HostLimits;
import dev.incumbent.core.node.HostConfig.HostPorts;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.session.SessionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Batches commands into log entries, and confirms leadership (lease rule 1).
 *
 * <p>An entry is submitted immediately while the number in flight is below the limit; otherwise
 * commands accumulate. A command that has no waiter goes with the next entry, or alone after
 * {@value #PATIENCE_MILLIS} ms. Anything that waits for a confirmation is bound to the next entry
 * submitted. If there is no command, an entry is submitted just for the confirmation: immediately
 * for reads and probes, and for renewals when the oldest has waited long enough or many are
 * waiting.
 *
 * <pre>
 * entry       event                                    its commands        its waiters
 * queued      submitted                                in flight           bound to it
 * queued      leadership lost                          dropped             dropped
 * in flight   applied in the term of its submission    done                confirmed
 * in flight   applied in another term                  done                dropped
 * in flight   failed, same term                        retried or failed   bound to the next entry
 * in flight   leadership lost                          remembered          dropped
 * </pre>
 *
 * <p>After a failure, nothing is submitted for {@value #PAUSE_MILLIS} ms, to avoid a busy loop on a
 * log that rejects entries.
 */
final class ProposalQueue {
  static final long PAUSE_MILLIS = 20;
  static final long PATIENCE_MILLIS = 5;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The two random numbers that identify an entry. */
  record EntryId(long high, long low) implements Comparable<EntryId> {
    static EntryId of(LogEntry entry) {
      return new EntryId(entry.randomHigh(), entry.randomLow());
    }

    @Override
    public int compareTo(EntryId other) {
      int byHigh = Long.compare(high, other.high);
      return byHigh != 0 ? byHigh : Long.compare(low, other.low);
    }
  }

  /** A submitted entry that has not been applied yet. */
  record InFlight(
      long term, long submittedNanos, List<Command> commands, ConfirmationWaiters waiters) {
    private InFlight forgetWaiters() {
      return new InFlight(term, submittedNanos, commands, new ConfirmationWaiters());
    }
  }

  /** A command and its encoded size. */
  private record Queued(Command command, int bytes) {}

  private final HostState hostState;
  private final HostPorts ports;
  private final HostActionList actions;
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private final TreeMap<EntryId, InFlight> inFlight = new TreeMap<>();
  private ConfirmationWaiters waiters = new ConfirmationWaiters();
  private long queuedBytes;

  /** Whether a queued command should be submitted without delay. */
  private boolean hasUrgentCommand;

  private OptionalLong pausedUntil = OptionalLong.empty();

  ProposalQueue(HostState hostState, HostPorts ports, HostActionList actions) {
    this.hostState = hostState;
    this.ports = ports;
    this.actions = actions;
  }

  /**
   * Whether the queue has room for a client's request. The coordinator's own commands are exempt.
   */
  boolean hasRoomFor(Command command) {
    long most = hostState.config().limits().maxQueuedBytes();
    return queuedBytes + LogEntryCodec.size(command) <= most;
  }

  void propose(Command command) {
    Queued queued = new Queued(command, LogEntryCodec.size(command));
    queue.add(queued);
    queuedBytes += queued.bytes();
    if (CommandKinds.isAwaited(command, hostState.state())) {
      hasUrgentCommand = true;
    } else {
      waiters.submitBy(hostState.now() + PATIENCE_MILLIS * NANOS_PER_MILLI);
    }
  }

  /** Whether a campaign for that election is queued or in flight. */
  boolean hasCampaignIn(ElectionName election) {
    return unapplied(election).anyMatch(Operation.Campaign.class::isInstance);
  }

  /** Whether a pause of that election is queued or in flight. */
  boolean hasPauseOf(ElectionName election) {
    return unapplied(election)
        .anyMatch(
            it -> it instanceof Operation.Operate by && by.act() instanceof OperatorAct.Pause);
  }

  private Stream<Operation> unapplied(ElectionName election) {
    return Stream.concat(
            queue.stream().map(Queued::command),
            inFlight.values().stream().flatMap(it -> it.commands().stream()))
        .flatMap(it -> CommandKinds.sequenced(it).stream())
        .map(Command.Sequenced::operation)
        .filter(it -> it.election().equals(election));
  }

  /** The waiters that the next entry will confirm. */
  ConfirmationWaiters waiters() {
    return waiters;
  }

  /** Removes an entry that was applied or has failed; empty if this node is not tracking it. */
  Optional<InFlight> take(EntryId id) {
    return Optional.ofNullable(inFlight.remove(id));
  }

  /** Suspends submissions briefly after the log has rejected an entry. */
  void pause() {
    pausedUntil = OptionalLong.of(hostState.now() + PAUSE_MILLIS * NANOS_PER_MILLI);
  }

  /** Removes and returns the clients' queued requests and opens. The leader's own commands stay. */
  List<Command> withdraw() {
    List<Command> withdrawn = new ArrayList<>();
    List<Command> queued = queue.stream().map(Queued::command).toList();
    clearQueue();
    for (Command command : queued) {
      if (CommandKinds.sequenced(command).isPresent()
          || CommandKinds.opening(command).isPresent()) {
        withdrawn.add(command);
      } else {
        propose(command);
      }
    }
    return withdrawn;
  }

  /** Ends the term. Entries in flight are still tracked, but no longer confirm anything. */
  void clear() {
    clearQueue();
    waiters = new ConfirmationWaiters();
    inFlight.replaceAll((_, entry) -> entry.forgetWaiters());
    pausedUntil = OptionalLong.empty();
  }

  private void clearQueue() {
    queue.clear();
    queuedBytes = 0;
    hasUrgentCommand = false;
  }

  /** Submits the entries that are due. */
  void flush() {
    if (pausedUntil.isPresent() && pausedUntil.getAsLong() - hostState.now() <= 0) {
      pausedUntil = OptionalLong.empty();
    }
    while (maySubmit() && (hasUrgentCommand || waiters.isDue(hostState.now()))) {
      submit(nextBatch());
    }
    ports.counters().set("queue.proposals", queue.size());
  }

  private boolean maySubmit() {
    return hostState.leads()
        && pausedUntil.isEmpty()
        && inFlightInTerm() < hostState.config().limits().maxInFlight();
  }

  /** How many entries of this term are in flight. */
  private int inFlightInTerm() {
    int count = 0;
    for (InFlight entry : inFlight.values()) {
      count += hostState.leads(entry.term()) ? 1 : 0;
    }
    return count;
  }

  private List<Command> nextBatch() {
    List<Command> batch = new ArrayList<>();
    long bytes = 0;
    while (!queue.isEmpty() && batch.size() < HostLimits.MAX_BATCH) {
      int size = queue.element().bytes();
      if (!batch.isEmpty() && bytes + size > hostState.config().limits().maxBatchBytes()) {
        break;
      }
      batch.add(queue.remove().command());
      bytes += size;
    }
    queuedBytes -= bytes;
    hasUrgentCommand = !queue.isEmpty();
    return batch.isEmpty() ? List.of(new Command.Noop()) : batch;
  }

  private void submit(List<Command> commands) {
    LogEntry entry =
        new LogEntry(
            ports.random().nextLong(),
            ports.random().nextLong(),
            ports.wall().epochMillis(),
            commands);
    inFlight.put(
        EntryId.of(entry), new InFlight(hostState.term(), hostState.now(), commands, waiters));
    waiters = new ConfirmationWaiters();
    actions.add(new HostAction.Submit(entry));
  }

  /** When {@link #flush()} next has work to do without another event; empty if never. */
  OptionalLong next() {
    if (!hostState.leads() || pausedUntil.isPresent()) {
      return pausedUntil;
    }
    return maySubmit() ? waiters.due() : OptionalLong.empty();
  }

  /**
   * The renewals, reads and probes that wait for a confirmation of leadership. That is an entry
   * submitted after their arrival and applied in the same term (lease rule 1).
   *
   * <p>Limits: one renewal per session (the newest, because it gives the latest deadline), one
   * probe per node, and as many reads as {@link NodeReads} admits.
   */
  static final class ConfirmationWaiters {
    /**
     * A batch of this many renewals is submitted immediately, because it amortizes the entry's
     * cost.
     */
    static final int ENOUGH_RENEWALS = 500;

    /** A renewal that arrived at {@code arrivedNanos}. */
    record Renewal(SessionId session, long number, long arrivedNanos) {}

    private final Map<SessionId, Renewal> renewals = new LinkedHashMap<>();
    private final List<StreamKey> reads = new ArrayList<>();
    private final TreeMap<String, Long> probes = new TreeMap<>();
    private boolean urgent;
    private OptionalLong due = OptionalLong.empty();

    /**
     * Adds a renewal. Unless another entry is submitted first, one is submitted for it at {@code
     * dueNanos}, or as soon as {@value #ENOUGH_RENEWALS} renewals are waiting.
     */
    void renewal(Renewal renewal, long dueNanos) {
      renewals.put(renewal.session(), renewal);
      urgent |= renewals.size() >= ENOUGH_RENEWALS;
      submitBy(dueNanos);
    }

    void read(StreamKey read) {
      reads.add(read);
      urgent = true;
    }

    void probe(String node, long number) {
      probes.merge(node, number, Math::max);
      urgent = true;
    }

    /** Requests a confirmation without a waiter. */
    void confirm() {
      urgent = true;
    }

    /** Takes over the waiters of a failed entry. A session's later renewal takes precedence. */
    void addEarlier(ConfirmationWaiters earlier) {
      earlier.renewals.forEach(renewals::putIfAbsent);
      reads.addAll(0, earlier.reads);
      earlier.probes.forEach((node, number) -> probes.merge(node, number, Math::max));
      urgent |= earlier.urgent;
      earlier.due.ifPresent(this::submitBy);
    }

    /** Ensures that an entry is submitted by this time. */
    void submitBy(long nanos) {
      if (due.isEmpty() || due.getAsLong() - nanos > 0) {
        due = OptionalLong.of(nanos);
      }
    }

    /** Whether an entry must be submitted now, even without a command. */
    boolean isDue(long now) {
      return urgent || (due.isPresent() && due.getAsLong() - now <= 0);
    }

    /** The time by which an entry must be submitted, if one is set. Urgent waiters set none. */
    OptionalLong due() {
      return due;
    }

    Collection<Renewal> renewals() {
      return renewals.values();
    }

    List<StreamKey> reads() {
      return reads;
    }

    SortedMap<String, Long> probes() {
      return probes;
    }
  }

  /** The only place that tests a command's type without handling all types. */
  static final class CommandKinds {
    private CommandKinds() {}

    static Optional<Command.Sequenced> sequenced(Command command) {
      return only(Command.Sequenced.class, command);
    }

    static Optional<Command.OpenSession> opening(Command command) {
      return only(Command.OpenSession.class, command);
    }

    static Optional<Command.CloseSession> closing(Command command) {
      return only(Command.CloseSession.class, command);
    }

    static Optional<Command.EndLeadership> ending(Command command) {
      return only(Command.EndLeadership.class, command);
    }

    static boolean isNoop(Command command) {
      return only(Command.Noop.class, command).isPresent();
    }

    /**
     * Whether a client is blocked until the command is applied. None is for a release without
     * waiters, a campaign behind another session's leadership, or a promotion report.
     */
    static boolean isAwaited(Command command, StateView state) {
      return sequenced(command).map(request -> isAwaited(request, state)).orElse(true);
    }

    private static boolean isAwaited(Command.Sequenced request, StateView state) {
      if (request.operation() instanceof Operation.Release release) {
        return state.isWaitedFor(release.election());
      }
      if (request.operation() instanceof Operation.Campaign campaign) {
        return campaign.onlyIfVacant()
            || !state.isHeldByAnother(campaign.election(), request.session());
      }
      return !(request.operation() instanceof Operation.ReportPromoted);
    }

    private static <C extends Command> Optional<C> only(Class<C> kind, Command command) {
      return kind.isInstance(command) ? Optional.of(kind.cast(command)) : Optional.empty();
    }
  }
}
