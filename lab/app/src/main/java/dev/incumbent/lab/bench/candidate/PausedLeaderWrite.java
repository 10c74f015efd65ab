package dev.incumbent.lab.bench.candidate;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.FencedStore;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.lab.CandidateProcess;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The write of a leader that was paused: a fenced write with its old token, whether or not it still
 * leads, retried until the store accepts or rejects it.
 *
 * <p>Each attempt prints {@code late TOKEN CALL RETURN OUTCOME POSITION VALUE}.
 */
public final class PausedLeaderWrite {
  public static final String EVENT = "late";

  public static final String KEY = "bench/late";

  /** The name of the coordinator's key-value store in the history. */
  public static final String STORAGE = "key-value";

  /** The first attempts may use a session or a connection that was lost during the pause. */
  private static final int ATTEMPTS = 100;

  private static final long PAUSE_MILLIS = 20;

  /** The codes with which the store itself rejects a write. */
  private static final Set<FailureCode> REJECTIONS =
      EnumSet.of(FailureCode.STALE_TOKEN, FailureCode.LEADERSHIP_LOST);

  private PausedLeaderWrite() {}

  static void attempt(FencedStore store, FencedStore.Writer writer, Consumer<String> output)
      throws InterruptedException {
    String value = "late-" + writer.token() + "-";
    for (int i = 0;
        i < ATTEMPTS && writeOnce(store, writer, value + i, output) == Outcome.UNKNOWN;
        i++) {
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private static Outcome writeOnce(
      FencedStore store, FencedStore.Writer writer, String value, Consumer<String> output) {
    long startNanos = System.nanoTime();
    Outcome outcome = Outcome.OK;
    long version = 0;
    try {
      version = store.put(writer, KEY, Bytes.utf8(value), OptionalLong.empty()).join();
    } catch (CompletionException e) {
      boolean rejected =
          e.getCause() instanceof IncumbentException failure && REJECTIONS.contains(failure.code());
      outcome = rejected ? Outcome.REFUSED : Outcome.UNKNOWN;
    }
    output.accept(
        "%s %s %d %d %s %d %s"
            .formatted(
                EVENT, writer.token(), startNanos, System.nanoTime(), outcome, version, value));
    return outcome;
  }

  /**
   * Matches the line with the definite outcome of the write with that token. Peers print such lines
   * too.
   */
  public static Predicate<CandidateProcess.Line> isFinalOutcome(long token) {
    return CandidateProcess.event(EVENT, token)
        .and(line -> !outcome(line).equals(Outcome.UNKNOWN.name()));
  }

  /** Whether the line reports a write that took effect. */
  public static boolean isAccepted(CandidateProcess.Line line) {
    return outcome(line).equals(Outcome.OK.name());
  }

  private static String outcome(CandidateProcess.Line line) {
    return line.arguments().get(3);
  }

  /** Parses the fields after {@code late}. */
  public static HistoryEvent.Write parse(String process, String election, List<String> fields) {
    Outcome outcome = Outcome.valueOf(fields.get(3));
    return new HistoryEvent.Write(
        process,
        STORAGE,
        election,
        Long.parseLong(fields.get(0)),
        fields.get(5),
        Long.parseLong(fields.get(1)),
        Long.parseLong(fields.get(2)),
        outcome,
        outcome == Outcome.OK ? Optional.of(Long.parseLong(fields.get(4))) : Optional.empty());
  }
}
