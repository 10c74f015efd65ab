package dev.incumbent.monitor.format;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.spi.Secrets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Formats elections and their events as text. */
public final class ElectionText {
  private static final int MAX_SHOWN_BYTES = 200;
  private static final int REPLACEMENT = 0xfffd;

  private ElectionText() {}

  /** One line of a listing. */
  public static String line(Elections.Listed listed) {
    ElectionView view = listed.view();
    String holder =
        view.holder()
            .map(h ->
                (listed.isOverdue() ? "lease overdue: held by " : "led by ")
                    + h.candidate()
                    + " with token "
                    + h.token()
                    + shown(h.metadata())
                    + leaseLeft(listed))
            .orElse("vacant");
    String kept = ConditionsText.brief(view);
    return view.election()
        + "  "
        + holder
        + ", "
        + view.queue().size()
        + " waiting"
        + (kept.isEmpty() ? "" : ", " + kept);
  }

  /**
   * An election in full.
   *
   * @param status whole lines that follow the name
   */
  static String full(Elections.Listed listed, String status) {
    ElectionView view = listed.view();
    StringBuilder text = new StringBuilder("election   ").append(view.election()).append('\n');
    text.append(status);
    view.holder()
        .ifPresentOrElse(
            h -> appendHolder(text, h, listed), () -> text.append("holder     none\n"));
    text.append("queue      ").append(view.queue().isEmpty() ? "empty" : "").append('\n');
    view.queue().forEach(waiting -> appendWaiting(text, waiting));
    ConditionsText.appendTo(text, view);
    view.lastRun()
        .ifPresent(run ->
            text.append("last run   started ")
                .append(time(run.beganAtMillis()))
                .append(", completed with token ")
                .append(run.token())
                .append('\n'));
    text.append("history    ").append(view.history().isEmpty() ? "empty" : "newest first");
    view.history().forEach(past -> appendPast(text, past));
    return text.toString();
  }

  private static void appendHolder(
      StringBuilder text, ElectionView.Holder holder, Elections.Listed listed) {
    text.append("holder     ").append(holder.candidate()).append("  ").append(holder.incarnation());
    text.append("  session ").append(holder.session()).append('\n');
    text.append("token      ").append(holder.token()).append("  grant ").append(holder.grant());
    text.append('\n');
    if (!shown(holder.metadata()).isEmpty()) {
      text.append("shown     ").append(shown(holder.metadata())).append('\n');
    }
    text.append("since      ").append(time(holder.grantedAtMillis())).append(leaseLeft(listed));
    text.append(", ").append(Output.word(holder.revocation()));
    text.append(holder.promoted() ? "" : ", not yet promoted");
    holder.withdrawn().ifPresent(w -> text.append(", withdrawn: ").append(Output.word(w)));
    text.append('\n');
  }

  private static void appendWaiting(StringBuilder text, ElectionView.Waiting waiting) {
    text.append("  ").append(waiting.candidate()).append("  priority ").append(waiting.priority());
    text.append("  ").append(waiting.incarnation());
    text.append("  session ").append(waiting.session());
    text.append(shown(waiting.metadata())).append('\n');
  }

  private static void appendPast(StringBuilder text, ElectionView.Past past) {
    text.append("\n  token ").append(past.token()).append("  ").append(past.candidate());
    text.append("  ").append(time(past.grantedAtMillis()));
    text.append(" to ").append(time(past.endedAtMillis()));
    text.append("  ").append(Output.word(past.reason()));
    String detail = Secrets.mask(JobRecord.strip(past.detail()));
    text.append(detail.isEmpty() ? "" : ": " + detail);
    JobRecord.runOf(past).ifPresent(run -> text.append("  (").append(run.outcome()).append(')'));
  }

  private static String leaseLeft(Elections.Listed listed) {
    String left = ", lease ends in " + listed.leaseLeftMillis() + " ms";
    if (listed.leaseLeftMillis() < 0) {
      return ", " + renewal(listed);
    }
    return listed.renewalAgeMillis().isEmpty() ? left : left + ", " + renewal(listed);
  }

  /** When the holder renewed last, and whether that is too long ago. */
  public static String renewal(Elections.Listed listed) {
    if (listed.renewalAgeMillis().isEmpty()) {
      return "last renewal unknown";
    }
    Duration age = Duration.ofMillis(listed.renewalAgeMillis().getAsLong());
    String text =
        age.toHours() > 1
            ? age.toHours() + " h"
            : age.toMinutes() > 1
                ? age.toMinutes() + " min"
                : age.toSeconds() > 1 ? age.toSeconds() + " s" : age.toMillis() + " ms";
    return "last renewal " + text + " ago" + (listed.isOverdue() ? " (dead or cut off)" : "");
  }

  /** One event. */
  public static String event(ElectionEvent event) {
    String token = event.token().map(t -> " with token " + t).orElse("");
    String who = event.candidate() + token;
    return event.election()
        + "  "
        + switch (event.kind()) {
          case JOINED -> who + " joined the queue" + shown(event.metadata());
          case LEFT -> who + " left the queue";
          case GRANTED -> "granted to " + who + shown(event.metadata());
          case PROMOTED -> "promoted: " + who;
          case WITHDRAWN -> "withdrawn from " + who + reason(event);
          case ENDED -> "ended: " + who + reason(event);
          case UPDATED -> who + " is now shown" + shown(event.metadata());
        };
  }

  /** Formats a candidate's metadata, verbatim if it is short plain text; empty if there is none. */
  private static String shown(Bytes metadata) {
    String text = metadata.toUtf8();
    if (JobRecord.strip(text).isEmpty()) {
      return LockNames.findKey(metadata)
          .map(it -> " for key '" + HealthOutput.printable(it) + "'")
          .orElse("");
    }
    boolean plain =
        metadata.length() <= MAX_SHOWN_BYTES
            && text.codePoints().noneMatch(c -> Character.isISOControl(c) || c == REPLACEMENT);
    return plain ? " as " + text : " as " + metadata;
  }

  private static String reason(ElectionEvent event) {
    return event.reason().map(r -> ", " + Output.word(r)).orElse("");
  }

  static String time(long epochMillis) {
    return Instant.ofEpochMilli(epochMillis).truncatedTo(ChronoUnit.MILLIS).toString();
  }
}
