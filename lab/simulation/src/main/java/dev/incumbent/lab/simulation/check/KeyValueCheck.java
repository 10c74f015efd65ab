package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the cluster's key-value store against a {@link KeyModel}, which applies the successful
 * writes in log order.
 *
 * <ul>
 *   <li>I1: each applied write carries the token of its election's holder.
 *   <li>I4: an acknowledged write took effect and stays until it is replaced, a rejected one never
 *       takes effect, and one with an unknown outcome does at most once.
 *   <li>I6: a linearizable read includes everything committed before it was sent, and a stale read
 *       is no older than the age that it reports (S-10).
 * </ul>
 */
public final class KeyValueCheck {
  private static final long AGE_SLACK_NANOS = 2 * Scheduler.MILLI;

  /** A write as its process issued it, and the ids of the requests that carried it. */
  public static final class Write {
    private final Operation operation;
    private final List<String> requestIds = new ArrayList<>();
    private final int era;
    private boolean rejected;

    private Write(Operation operation, int era) {
      this.operation = operation;
      this.era = era;
    }

    /** Compares by identity, because equal operations can be different writes. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isFor(Operation other) {
      return operation == other;
    }

    @Override
    public String toString() {
      return operation + " sent as " + requestIds;
    }
  }

  /** A pending read, with the commit index and the time at which it was issued. */
  public record Read(String key, boolean stale, long index, long atNanos, int era) {}

  private final Scheduler scheduler;
  private final boolean checksAges;
  private final KeyModel model = new KeyModel();
  private final TreeMap<String, Write> writesByRequestId = new TreeMap<>();
  private final TreeMap<String, Long> versionsByRequestId = new TreeMap<>();
  private final TreeMap<Long, Long> indexByCommitTime = new TreeMap<>();
  private long index;
  private int era;

  /**
   * @param checksAges whether clock drift is within the bound; otherwise ages are meaningless
   */
  KeyValueCheck(Scheduler scheduler, boolean checksAges) {
    this.scheduler = scheduler;
    this.checksAges = checksAges;
  }

  public Write startWrite(Operation operation, String key) {
    model.track(key);
    return new Write(operation, era);
  }

  /** Records a sent request by session and sequence number. */
  public void onSent(Write write, SessionId session, long sequence) {
    String requestId = session + " " + sequence;
    if (writesByRequestId.put(requestId, write) == null) {
      write.requestIds.add(requestId);
    }
  }

  public Read startRead(String key, boolean stale) {
    model.track(key);
    return new Read(key, stale, index, scheduler.now(), era);
  }

  /** Applies a committed entry to the model, and compares the result with the real state. */
  void onCommit(ApplyResult applied, CoordinatorState state) {
    index = applied.index();
    indexByCommitTime.put(scheduler.now(), index);
    model.addHolders(applied.electionEvents());
    List<Command> commands = applied.entry().commands();
    for (int i = 0; i < commands.size(); i++) {
      if (commands.get(i) instanceof Command.Sequenced command
          && applied.results().get(i) instanceof OperationResult.Written written) {
        onWriteApplied(command, written.version());
      }
    }
    model.removeHolders(applied.electionEvents());
    model.checkMatches(state);
  }

  /** A retry must return the same result, and must not take effect again. */
  private void onWriteApplied(Command.Sequenced command, long version) {
    String requestId = command.session() + " " + command.sequence();
    Long before = versionsByRequestId.putIfAbsent(requestId, version);
    if (before != null) {
      if (before != version) {
        throw new ViolationException("I4", command + " took effect twice");
      }
      return;
    }
    Write write = writesByRequestId.get(requestId);
    if (write != null && write.rejected) {
      throw new ViolationException("I4", write + " was refused and takes effect");
    }
    Operation intended = write == null ? command.operation() : write.operation;
    model.apply(intended, version, index);
  }

  public void onReply(Write write, OperationResult result) {
    if (write.era != era) {
      return;
    }
    Optional<Long> writtenVersion = writtenVersion(write);
    if (result instanceof OperationResult.Written written) {
      if (!writtenVersion.equals(Optional.of(written.version()))) {
        throw new ViolationException(
            "I4", write + " was acknowledged as version " + written.version() + " and is lost");
      }
    } else if (result instanceof OperationResult.Failed failed
        && failed.failure().code() != FailureCode.OUTCOME_UNKNOWN) {
      write.rejected = true;
      if (writtenVersion.isPresent()) {
        throw new ViolationException("I4", write + " was refused and is there: " + failed);
      }
    }
  }

  private Optional<Long> writtenVersion(Write write) {
    return write.requestIds.stream()
        .filter(versionsByRequestId::containsKey)
        .map(versionsByRequestId::get)
        .findFirst();
  }

  public void onReply(Read read, ServerMessage.ReadAnswer answer) {
    if (read.era != era || !(answer.answer() instanceof Answer.Value value)) {
      return;
    }
    if (!read.stale && (!answer.linearizable() || answer.index() < read.index)) {
      throw new ViolationException("I6", read + " does not show what it must: " + answer);
    }
    if (!value.stored().equals(model.at(read.key, answer.index()))) {
      throw new ViolationException("I6", read + " shows what never was: " + answer);
    }
    if (checksAges && answer.ageMillis().isPresent()) {
      checkReportedAge(read, answer, answer.ageMillis().getAsLong() * Scheduler.MILLI);
    }
  }

  /** The number of restores so far. Replies to calls from an earlier era are not checked. */
  public int era() {
    return era;
  }

  /** A backup that was requested in the current era must match the model at its index. */
  public void checkBackup(CoordinatorState backup, int requestedInEra) {
    if (requestedInEra == era) {
      model.checkBackup(backup);
    }
  }

  /**
   * Allows for two errors: the answer is later than the request, and a drifting clock measures its
   * age.
   */
  private void checkReportedAge(Read read, ServerMessage.ReadAnswer answer, long ageNanos) {
    long oldestAllowedNanos = read.atNanos - ageNanos - ageNanos / 100 - AGE_SLACK_NANOS;
    var lastCommit = indexByCommitTime.floorEntry(oldestAllowedNanos);
    if (lastCommit != null && answer.index() < lastCommit.getValue()) {
      throw new ViolationException("I6", read + " shows what is older than it says: " + answer);
    }
  }

  /**
   * Starts a new era after a restore, which may have lost earlier writes, even acknowledged ones.
   */
  void onRestore(CoordinatorState state) {
    era++;
    index = state.index();
    versionsByRequestId.clear();
    indexByCommitTime.clear();
    model.onRestore(state);
  }
}
