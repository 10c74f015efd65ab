package dev.incumbent.core.records.call;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Tracks the calls that the store keeps rejecting, and reports the cause in the log and to the
 * client's health. A call that the adapter classifies as denied counts immediately. A write, or the
 * read of an unreadable record, counts after {@value #FAILURES} failures in a row, because other
 * calls succeed between them and so nothing else would report it.
 *
 * <p>A denial ends when the same call succeeds, or has not been repeated for a while. It does not
 * affect the leaderships of other elections.
 */
public final class StoreDenials {
  public static final String LOGIN = "login";
  static final String LIST = "list";

  private static final int FAILURES = 6;
  private static final long KEPT_NANOS = 10_000_000_000L;

  private record Denial(String cause, int failures, boolean reported, long endNanos) {}

  private final RecordStep step;

  /**
   * The calls that have failed lately, by names such as {@link #readOf}. An entry is a denial only
   * once it is marked as reported.
   */
  private final TreeMap<String, Denial> byCall = new TreeMap<>();

  /** The cause that the client's health was last told; empty while it knows of no denial. */
  private Optional<String> reportedCause = Optional.empty();

  StoreDenials(RecordStep step) {
    this.step = step;
  }

  public static String readOf(ElectionName election) {
    return "read " + election;
  }

  /** Differs from {@link #readOf}, because a read that returns a damaged record has succeeded. */
  public static String recordOf(ElectionName election) {
    return "record " + election;
  }

  public static String writeOf(ElectionName election) {
    return "write " + election;
  }

  public void succeeded(String call) {
    byCall.remove(call);
  }

  public void failed(String call, boolean counts, boolean denied, Failure failure) {
    if (!denied && !counts) {
      return;
    }
    Denial before = byCall.get(call);
    int failures = before == null ? 1 : Math.min(before.failures() + 1, FAILURES);
    boolean wasReported = before != null && before.reported();
    boolean reported = wasReported || denied || failures == FAILURES;
    String cause = failure.message();
    // A denied login is logged as an outage, when the client is refused.
    if (reported && cause().isEmpty() && !call.equals(LOGIN)) {
      step.warn(cause);
    }
    byCall.put(call, new Denial(cause, failures, reported, step.nanos() + KEPT_NANOS));
  }

  public boolean isDenied(String call) {
    Denial denial = byCall.get(call);
    return denial != null && denial.reported();
  }

  private Optional<String> cause() {
    return byCall.values().stream().filter(Denial::reported).map(Denial::cause).findFirst();
  }

  /** Drops old denials, and notifies the client if the cause has changed. */
  public void settle() {
    if (byCall.isEmpty() && reportedCause.isEmpty()) {
      return;
    }
    byCall.values().removeIf(it -> it.endNanos() - step.nanos() <= 0);
    if (!cause().equals(reportedCause)) {
      reportedCause = cause();
      step.act(new StoreAction.ReportDenial(reportedCause));
    }
  }

  public OptionalLong wakeAt() {
    if (byCall.isEmpty()) {
      return OptionalLong.empty();
    }
    return byCall.values().stream()
        .map(Denial::endNanos)
        .min(Comparator.comparingLong(end -> end - step.nanos()))
        .map(OptionalLong::of)
        .orElse(OptionalLong.empty());
  }

  void checkInvariants() {
    Optional<String> cause = byCall.isEmpty() ? Optional.empty() : cause();
    check(reportedCause.equals(cause), "the client's health has the current denial");
  }
}
