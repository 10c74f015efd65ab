package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.spi.internal.StoredErrors;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Records what happened to a leadership, and derives the end reasons to report. Not thread-safe.
 *
 * <pre>
 * first matching condition                   reported to the task     reported to the coordinator
 * the coordinator ended it                   its reason               nothing
 * the session ended                          LOST                     nothing
 * a claim failed during promotion            PROMOTION_FAILED         PROMOTION_FAILED
 * it was abandoned, and the work returned    ABANDONED                ABANDONED
 * the lease expired before the work started  LOST                     PROMOTION_FAILED
 * the lease expired                          LOST                     LOST
 * it was withdrawn                           the withdrawal's reason  as in the rows below
 * it was unhealthy                           UNHEALTHY                UNHEALTHY
 * a hand-over was requested                  HANDED_OVER              HANDED_OVER
 * the work reported a reason                 LOST or CLOSED           the same
 * otherwise                                  RESIGNED                 RESIGNED
 * </pre>
 */
final class EndReasonRules {

  /**
   * Whether the promotion completed and the work was started. A lease that expires before that is
   * released as a failed promotion, because no work ran.
   */
  private boolean started;

  /**
   * Whether this client ended its validity: the lease expired, or the work gave it up. The
   * coordinator may still list the leadership, so it must still be released.
   */
  private boolean lost;

  /**
   * The first reason for which the coordinator no longer has the leadership; {@code LOST} if the
   * session ended. Nothing is left to release then.
   */
  private Optional<EndReason> ended = Optional.empty();

  /**
   * Why the coordinator asked for the leadership back. It still lists it, and waits for the
   * release.
   */
  private Optional<EndReason> withdrawn = Optional.empty();

  /** Whom the latest hand-over request named. The release passes it on. */
  private Optional<Operation.Successor> successor = Optional.empty();

  /** Why the promotion failed. Empty if closing the candidacy cut it short. */
  private Optional<Failure> failure = Optional.empty();

  /**
   * Whether the candidate's health check stopped the leadership. It stays set if the health
   * returns.
   */
  private boolean unhealthy;

  /** The reason that the work itself gave when it returned, if any. */
  private Optional<EndReason> stated = Optional.empty();

  /**
   * The first explanation given, masked and cut to one line, because later ones are usually its
   * consequences. Only the work's note is appended. Empty for none.
   */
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

  /** Records the end reason that the work reported. */
  void stated(ClientEvent.StatedEnd end) {
    stated = Optional.of(end.reason());
    detail(end.why());
    if (!end.note().isEmpty()) {
      detail = EndDetail.withNote(detail, end.note());
    }
  }

  /**
   * Sets the human-readable detail, unless one is already set. A truncated secret might not be
   * recognized, so it is masked first.
   */
  void detail(String why) {
    detail = detail.isEmpty() ? EndDetail.of(StoredErrors.redact(why)) : detail;
  }

  /** The human-readable detail; may be empty. */
  String detail() {
    return detail;
  }

  void handOverTo(Operation.Successor to) {
    successor = Optional.of(to);
  }

  /** Records that the coordinator ended the leadership. Returns false if that was already known. */
  boolean ended(EndReason reason) {
    boolean news = ended.isEmpty();
    if (news) {
      ended = Optional.of(reason);
    }
    return news;
  }

  /** Records a withdrawal. Returns false if one was already known. */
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

  /** Whether the leadership was lost, rather than released voluntarily. */
  boolean isLoss() {
    return lost
        || ended.isPresent()
        || withdrawn.isPresent()
        || voluntaryReason() == EndReason.LOST;
  }

  Optional<Operation.Successor> successor() {
    return successor;
  }

  Optional<Failure> failure() {
    return failure;
  }

  /**
   * The highest token of the fences that rejected the claim as stale, after all were tried. Empty
   * if none did, or if the promotion failed for another reason.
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
    } catch (NumberFormatException _) {
      return OptionalLong.empty();
    }
  }

  /** The reason to report to the task. */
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
    return withdrawn.orElse(voluntaryReason());
  }

  /** The reason to report to the coordinator; empty if there is nothing to release. */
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
    return Optional.of(voluntaryReason());
  }

  private EndReason voluntaryReason() {
    if (unhealthy) {
      return EndReason.UNHEALTHY;
    }
    return successor.isPresent() ? EndReason.HANDED_OVER : stated.orElse(EndReason.RESIGNED);
  }

  /** The human-readable detail of an end: one line of at most 255 bytes. */
  static final class EndDetail {
    private static final int MAX_BYTES = 255;
    private static final String CUT = "…";
    private static final String SEPARATOR = " ";

    private EndDetail() {}

    /** Converts the text to one line, truncated to the coordinator's limit. */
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
