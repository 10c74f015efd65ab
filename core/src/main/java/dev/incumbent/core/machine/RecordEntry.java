package dev.incumbent.core.machine;

import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The change that one writer wants to apply to a record in a single step.
 *
 * @param randomHigh together with {@code randomLow}, identifies the write and seeds its grant ids
 * @param floor the largest token that the writer has seen; every token granted is larger (S-1)
 * @param mayGrant whether the writer's candidate may be elected if it is its turn
 * @param decided the decisions that the writer made by its own clock, in the record's next term
 *     ({@link RecordState#nextTerm})
 * @param rejoins the campaigning candidates of the writer's session that are missing from the
 *     record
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

  /** The same without what the session asks for. */
  public RecordEntry withoutAsked() {
    return new RecordEntry(
        writer, randomHigh, randomLow, floor, mayGrant, decided, rejoins, List.of());
  }

  /** The same with each preference reduced to the question of who leads. */
  RecordEntry withoutTakeovers() {
    List<Command> reduced = asked.stream().map(RecordEntry::withoutTakeover).toList();
    return new RecordEntry(
        writer, randomHigh, randomLow, floor, mayGrant, decided, rejoins, reduced);
  }

  private static Command withoutTakeover(Command command) {
    return command instanceof Command.Sequenced it
            && it.operation() instanceof Operation.Prefer prefer
        ? new Command.Sequenced(
            it.session(), it.sequence(), it.acknowledged(), prefer.withoutTakeover())
        : command;
  }

  /** The same with more decided commands. */
  public RecordEntry alsoDeciding(List<Command> more) {
    List<Command> all = new ArrayList<>(decided);
    all.addAll(more);
    return new RecordEntry(writer, randomHigh, randomLow, floor, mayGrant, all, rejoins, asked);
  }

  /** The same without the candidates that the record lost. */
  public RecordEntry withoutRejoins() {
    return new RecordEntry(
        writer, randomHigh, randomLow, floor, mayGrant, decided, List.of(), asked);
  }

  /**
   * Whose session writes.
   *
   * @param client who it is, for people
   * @param atMillis its wall clock, for people only
   * @param reads the newest format of a record that it can read: one that the others cannot is not
   *     written while they are in it
   * @param hints advisory texts by name, stored if the session holds the election after the entry
   *     ({@link RecordState#holderHint}); no line breaks, and no {@code =} in a name
   */
  public record Writer(
      SessionId session,
      long ttlMillis,
      String client,
      long atMillis,
      int reads,
      Map<String, String> hints) {
    /** One that stores no hints. */
    public Writer(SessionId session, long ttlMillis, String client, long atMillis, int reads) {
      this(session, ttlMillis, client, atMillis, reads, new TreeMap<>());
    }

    /** One that reads the first format only. */
    public Writer(SessionId session, long ttlMillis, String client, long atMillis) {
      this(session, ttlMillis, client, atMillis, 1);
    }
  }

  /**
   * What an entry makes of a record, once it is written.
   *
   * @param mark the name of the write
   * @param results one for each command that was asked
   */
  public record RecordWrite(
      RecordState after, RecordState.Mark mark, List<OperationResult> results) {
    public RecordWrite {
      results = List.copyOf(results);
    }
  }
}
