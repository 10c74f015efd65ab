package dev.incumbent.core.machine;

import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The change that one writer wants to apply to a record in a single step.
 *
 * @param randomHigh together with {@code randomLow}, identifies the write and seeds its grant ids
 * @param floor the largest token that the writer has seen; every token granted is larger (S-1)
 * @param mayGrant whether the writer's candidate may be elected if it is its turn
 * @param decided the decisions that the writer made by its own clock, in the record's next term
 *     ({@link RecordState#nextTerm})
 * @param rejoins the campaigning candidates of the writer's session that are missing from the
 *     record, or replace an earlier campaign of their name
 * @param asked the requests of the writer's session: numbered operations, or its close
 */
public record RecordEntry(
    Writer writer,
    long randomHigh,
    long randomLow,
    long floor,
    boolean mayGrant,
    List<Command> decided,
    List<Operation.Campaign> rejoins,
    List<Command> asked) {
  public RecordEntry {
    decided = List.copyOf(decided);
    rejoins = List.copyOf(rejoins);
    asked = List.copyOf(asked);
  }

  /** Returns a copy without the session's requests. */
  public RecordEntry withoutAsked() {
    return asking(List.of());
  }

  /** Returns a copy with these requests instead. */
  public RecordEntry asking(List<Command> other) {
    return new RecordEntry(writer, randomHigh, randomLow, floor, mayGrant, decided, rejoins, other);
  }

  /** Returns a copy in which each preference only queries the holder, and requests no hand-over. */
  RecordEntry withoutTakeovers() {
    return asking(asked.stream().map(RecordEntry::withoutTakeover).toList());
  }

  private static Command withoutTakeover(Command command) {
    return command instanceof Command.Sequenced it
            && it.operation() instanceof Operation.Prefer prefer
        ? new Command.Sequenced(
            it.session(), it.sequence(), it.acknowledged(), prefer.withoutTakeover())
        : command;
  }

  /** Returns a copy with more decided commands. */
  public RecordEntry alsoDeciding(List<Command> more) {
    List<Command> all = new ArrayList<>(decided);
    all.addAll(more);
    return new RecordEntry(writer, randomHigh, randomLow, floor, mayGrant, all, rejoins, asked);
  }

  /** Returns a copy without the decided commands. */
  public RecordEntry withoutDecisions() {
    return new RecordEntry(
        writer, randomHigh, randomLow, floor, mayGrant, List.of(), rejoins, asked);
  }

  /** Returns a copy without the rejoining candidates. */
  public RecordEntry withoutRejoins() {
    return new RecordEntry(
        writer, randomHigh, randomLow, floor, mayGrant, decided, List.of(), asked);
  }

  /**
   * The session that writes.
   *
   * @param client a human-readable name of the client
   * @param atMillis its wall clock, for display only
   * @param hints advisory strings by name, stored if the session holds the election after the entry
   *     ({@link RecordState#holderHint}); no line breaks, and no {@code =} in a name
   */
  public record Writer(
      SessionId session, long ttlMillis, String client, long atMillis, Map<String, String> hints) {}

  /**
   * The result of applying an entry, which takes effect once the store accepts it.
   *
   * @param mark identifies the write
   * @param results one per requested command
   */
  public record RecordWrite(
      RecordState after, RecordState.Mark mark, List<OperationResult> results) {
    public RecordWrite {
      results = List.copyOf(results);
    }
  }
}
