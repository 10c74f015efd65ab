package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Records what happened to a leadership, and derives the end reasons to report. Not thread-safe.
 *
 * <pre>
 * the first that holds                        the task is told      the coordinator is told
 * the coordinator ended it                    its reason            nothing
 * the session is gone                         LOST                  nothing
 * a claim failed while promoting              PROMOTION_FAILED      PROMOTION_FAILED
 * it was abandoned, and has returned          ABANDONED             ABANDONED
 * its lease expired, before the work began    LOST                  PROMOTION_FAILED
 * its lease expired                           LOST                  LOST
 * it was withdrawn                            why                   as if it was not
 * it was unhealthy                            UNHEALTHY             UNHEALTHY
 * a hand-over was asked for                   HANDED_OVER           HANDED_OVER
 * the work itself said why                    LOST or CLOSED        the same
 * otherwise                                   RESIGNED              RESIGNED
 * </pre>
 */
final class EndReasonRules {
  private boolean started;
  private boolean lost;
  private Optional<EndReason> ended = Optional.empty();
  private Optional<EndReason> withdrawn = Optional.empty();
  private Optional<Operation.Successor> successor = Optional.empty();
  private Optional<Failure> failure = Optional.empty();
  private boolean unhealthy;
  private Optional<EndReason> stated = Optional.empty();
  private String detail = "";

  void started() {
    started = true;
  }

  void lost() {
    lost = true;
  }

  void failed(Failure why) {
    failure = Optional.of(why);
    detail(why.message());
  }

  void unhealthy(String why) {
    unhealthy = true;
    detail(why);
  }

  /** The work's own account of its end. */
  void stated(ClientEvent.StatedEnd end) {
    stated = Optional.of(end.reason());
    detail(end.why());
    if (!end.note().isEmpty()) {
      detail = EndDetail.withNote(detail, end.note());
    }
  }

  /** Says why, for people; the first that is said counts. */
  void detail(String why) {
    detail = detail.isEmpty() ? EndDetail.of(why) : detail;
  }

  /** Why, for people; empty if the reason says it all. */
  String detail() {
    return detail;
  }

  void handOverTo(Operation.Successor to) {
    successor = Optional.of(to);
  }

  /** Whether that is news. */
  boolean ended(EndReason reason) {
    boolean news = ended.isEmpty();
    if (news) {
      ended = Optional.of(reason);
    }
    return news;
  }

  /** Whether that is news. */
  boolean withdrawn(EndReason reason) {
    boolean news = withdrawn.isEmpty();
    if (news) {
      withdrawn = Optional.of(reason);
    }
    return news;
  }

  boolean isEnded() {
    return ended.isPresent();
  }

  /** Whether it was taken away, rather than given back. */
  boolean isLoss() {
    return lost || ended.isPresent() || withdrawn.isPresent() || givenBack() == EndReason.LOST;
  }

  Optional<Operation.Successor> successor() {
    return successor;
  }

  Optional<Failure> failure() {
    return failure;
  }

  /**
   * The high-water token by which a fence refused the claim as stale, all of them asked; empty if
   * none did, or if another failure stood in the way.
   */
  OptionalLong refused() {
    return failure
        .filter(why -> why.code() == FailureCode.STALE_TOKEN)
        .map(why -> highWater(why.allowed()))
        .orElse(OptionalLong.empty());
  }

  private static OptionalLong highWater(String text) {
    try {
      return OptionalLong.of(Long.parseLong(text));
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /** What the task is told. */
  EndReason forTask(LeadershipState state) {
    if (ended.isPresent()) {
      return ended.get();
    }
    if (failure.isPresent() && state == LeadershipState.PROMOTING) {
      return EndReason.PROMOTION_FAILED;
    }
    if (state == LeadershipState.ABANDONED) {
      return EndReason.ABANDONED;
    }
    if (lost) {
      return EndReason.LOST;
    }
    return withdrawn.orElse(givenBack());
  }

  /** What the coordinator is told; empty if there is nothing to release. */
  Optional<EndReason> forCoordinator(LeadershipState state) {
    if (ended.isPresent()) {
      return Optional.empty();
    }
    if (state == LeadershipState.ABANDONED) {
      return Optional.of(EndReason.ABANDONED);
    }
    if (failure.isPresent() || (!started && lost)) {
      return Optional.of(EndReason.PROMOTION_FAILED);
    }
    if (lost) {
      return Optional.of(EndReason.LOST);
    }
    return Optional.of(givenBack());
  }

  private EndReason givenBack() {
    if (unhealthy) {
      return EndReason.UNHEALTHY;
    }
    return successor.isPresent() ? EndReason.HANDED_OVER : stated.orElse(EndReason.RESIGNED);
  }

  /** What people are told of an end besides its reason: one line of at most 255 bytes. */
  static final class EndDetail {
    private static final int MAX_BYTES = 255;
    private static final String CUT = "…";
    private static final String SEPARATOR = " ";

    private EndDetail() {}

    /** So much of a text as the coordinator takes. */
    static String of(String text) {
      return of(text, MAX_BYTES);
    }

    /** The note, after as much of the detail as fits. */
    static String withNote(String detail, String note) {
      String kept = of(note);
      int room = MAX_BYTES - bytes(kept) - bytes(SEPARATOR);
      return detail.isEmpty() || room <= bytes(CUT) ? kept : of(detail, room) + SEPARATOR + kept;
    }

    private static String of(String text, int maxBytes) {
      StringBuilder line = new StringBuilder();
      text.codePoints().map(c -> isShown(c) ? c : ' ').forEach(line::appendCodePoint);
      String whole = line.toString();
      if (bytes(whole) <= maxBytes) {
        return whole;
      }
      int end = Math.min(whole.length(), maxBytes);
      while (bytes(whole.substring(0, end)) > maxBytes - bytes(CUT)) {
        end = whole.offsetByCodePoints(end, -1);
      }
      return whole.substring(0, end) + CUT;
    }

    private static boolean isShown(int codePoint) {
      return !Character.isISOControl(codePoint)
          && Character.getType(codePoint) != Character.SURROGATE;
    }

    private static int bytes(String text) {
      return text.getBytes(StandardCharsets.UTF_8).length;
    }
  }
}
