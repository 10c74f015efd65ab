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
 * in flight   failed, same term                        as their role says  bound to the next entry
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

  /** The two random numbers that name an entry. */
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

  /** An entry under way. */
  record InFlight(
      long term, long submittedNanos, List<Command> commands, ConfirmationWaiters waiters) {
    private InFlight forgetWaiters() {
      return new InFlight(term, submittedNanos, commands, new ConfirmationWaiters());
    }
  }

  /** A command, and the bytes that it takes in an entry. */
  private record Queued(Command command, int bytes) {}

  private final HostState hostState;
  private final HostPorts ports;
  private final HostActionList actions;
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private final TreeMap<EntryId, InFlight> inFlight = new TreeMap<>();
  private ConfirmationWaiters waiters = new ConfirmationWaiters();
  private long queuedBytes;

  /** Whether somebody waits for something that is queued. */
  private boolean hurries;

  private OptionalLong pausedUntil = OptionalLong.empty();

  ProposalQueue(HostState hostState, HostPorts ports, HostActionList actions) {
    this.hostState = hostState;
    this.ports = ports;
    this.actions = actions;
  }

  /** Whether one more request may wait. The coordinator's own commands always may. */
  boolean hasRoomFor(Command command) {
    long most = hostState.config().limits().maxQueuedBytes();
    return queuedBytes + LogEntryCodec.size(command) <= most;
  }

  void propose(Command command) {
    Queued queued = new Queued(command, LogEntryCodec.size(command));
    queue.add(queued);
    queuedBytes += queued.bytes();
    if (CommandKinds.isAwaited(command, hostState.state())) {
      hurries = true;
    } else {
      waiters.submitBy(hostState.now() + PATIENCE_MILLIS * NANOS_PER_MILLI);
    }
  }

  /** Whether somebody is about to enter that election: his campaign is not applied yet. */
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

  /** Where to wait for the next entry. */
  ConfirmationWaiters waiters() {
    return waiters;
  }

  /** Takes out an entry that was applied or has failed; empty if it is not one of ours. */
  Optional<InFlight> take(EntryId id) {
    return Optional.ofNullable(inFlight.remove(id));
  }

  /** Nothing is submitted for a while: the log has refused something. */
  void pause() {
    pausedUntil = OptionalLong.of(hostState.now() + PAUSE_MILLIS * NANOS_PER_MILLI);
  }

  /** Takes out what clients wait for and what is still queued; the leader's own commands stay. */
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

  /** The end of a term: entries in flight are only remembered, and confirm nothing any more. */
  void clear() {
    clearQueue();
    waiters = new ConfirmationWaiters();
    inFlight.replaceAll((id, entry) -> entry.forgetWaiters());
    pausedUntil = OptionalLong.empty();
  }

  private void clearQueue() {
    queue.clear();
    queuedBytes = 0;
    hurries = false;
  }

  /** Submits what is to be submitted now. */
  void flush() {
    if (pausedUntil.isPresent() && pausedUntil.getAsLong() - hostState.now() <= 0) {
      pausedUntil = OptionalLong.empty();
    }
    while (maySubmit() && (hurries || waiters.isDue(hostState.now()))) {
      submit(nextBatch());
    }
    ports.counters().set("queue.proposals", queue.size());
  }

  private boolean maySubmit() {
    return hostState.leads()
        && pausedUntil.isEmpty()
        && underWay() < hostState.config().limits().maxInFlight();
  }

  /** How many entries of this term are in flight. */
  private int underWay() {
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
    hurries = !queue.isEmpty();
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

  /** When {@link #flush()} has something to do though nothing happens; empty if never. */
  OptionalLong next() {
    if (!hostState.leads() || pausedUntil.isPresent()) {
      return pausedUntil;
    }
    return maySubmit() ? waiters.due() : OptionalLong.empty();
  }

  /**
   * What waits for a confirmation of leadership: an entry that is submitted later than it arrived
   * and applied in the term in which it arrived (lease rule 1).
   *
   * <p>Bounds: one renewal a session (the newest; the older ones' deadlines would be earlier), one
   * probe a node, and as many reads as {@link NodeReads} lets in.
   */
  static final class ConfirmationWaiters {
    /** So many renewals need no more company: what the entry costs is little for each. */
    static final int ENOUGH_RENEWALS = 500;

    /** A renewal that arrived at {@code arrivedNanos}. */
    record Renewal(SessionId session, long number, long arrivedNanos) {}

    private final Map<SessionId, Renewal> renewals = new LinkedHashMap<>();
    private final List<StreamKey> reads = new ArrayList<>();
    private final TreeMap<String, Long> probes = new TreeMap<>();
    private boolean urgent;
    private OptionalLong due = OptionalLong.empty();

    /**
     * Adds a renewal that is to be confirmed by an entry of its own, then or once there are {@value
     * #ENOUGH_RENEWALS}, if none is submitted before.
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

    /** Asks for a confirmation although nobody waits for it. */
    void confirm() {
      urgent = true;
    }

    /** Takes over what waited for an entry that was not applied; what arrived later stays. */
    void addEarlier(ConfirmationWaiters earlier) {
      earlier.renewals.forEach(renewals::putIfAbsent);
      reads.addAll(0, earlier.reads);
      earlier.probes.forEach((node, number) -> probes.merge(node, number, Math::max));
      urgent |= earlier.urgent;
      earlier.due.ifPresent(this::submitBy);
    }

    /** An entry is to be submitted then at the latest. */
    void submitBy(long nanos) {
      if (due.isEmpty() || due.getAsLong() - nanos > 0) {
        due = OptionalLong.of(nanos);
      }
    }

    /** Whether an entry must be submitted now, though there is no command. */
    boolean isDue(long now) {
      return urgent || (due.isPresent() && due.getAsLong() - now <= 0);
    }

    /**
     * When an entry must be submitted at the latest; empty if nothing waits or it is due already.
     */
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

  /** Takes commands apart where only some kinds matter: the one place that does. */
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
     * Whether anybody goes on once the command is applied. Who releases an election for which
     * nobody waits does not, nor who begins to wait while another leads.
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
