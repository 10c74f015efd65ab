package dev.incumbent.monitor.format;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.spi.Secrets;
import java.util.ArrayList;
import java.util.List;

/** Formats an election's conditions and operator actions as text. */
public final class ConditionsText {
  private ConditionsText() {}

  /** What an operator should know, in a few words; empty if there is nothing. */
  public static String brief(ElectionView view) {
    Conditions conditions = view.conditions();
    List<String> words = new ArrayList<>();
    if (view.tokensLeft() < FencingToken.FEW) {
      words.add("only " + view.tokensLeft() + " tokens are left");
    }
    if (conditions.paused()) {
      words.add("paused");
    }
    if (conditions.heldOff()) {
      words.add("held off after a restore");
    }
    conditions
        .lockDelay()
        .ifPresent(delay ->
            words.add("lock delay of " + delay.millis() + " ms after token " + delay.token()));
    conditions.failedPromotion().ifPresent(failed -> words.add(failedPromotion(failed)));
    if (conditions.raises() > 0) {
      words.add("floor raised " + conditions.raises() + " times in an hour (limit: 3)");
    }
    return String.join("; ", words);
  }

  private static String failedPromotion(Conditions.FailedPromotion failed) {
    return "promotion of %s with token %s failed%s"
        .formatted(
            failed.candidate(),
            failed.token(),
            failed.detail().isEmpty() ? "" : ": " + Secrets.mask(failed.detail()));
  }

  static void appendTo(StringBuilder text, ElectionView view) {
    String brief = brief(view);
    text.append(brief.isEmpty() ? "" : "attention  " + brief + "\n");
    Conditions conditions = view.conditions();
    Conditions.Inherited inherited = conditions.inherited();
    if (inherited.count() > 0 || !inherited.mergedFences().isEmpty()) {
      text.append("inherits   ").append(inherited.count()).append(" predecessors, oldest first\n");
      inherited.known().forEach(one -> appendPredecessor(text, one));
      text.append(
          inherited.mergedFences().isEmpty()
              ? ""
              : "  fences of older predecessors " + inherited.mergedFences() + "\n");
    }
    if (!conditions.notes().isEmpty()) {
      text.append("operators  newest first\n");
      conditions.notes().forEach(note -> appendNote(text, note));
    }
  }

  private static void appendPredecessor(StringBuilder text, Conditions.Predecessor one) {
    text.append("  token ").append(one.token()).append("  ").append(one.candidate());
    text.append("  ").append(one.incarnation()).append("  fences ").append(one.fences());
    text.append('\n');
  }

  private static void appendNote(StringBuilder text, Conditions.Note note) {
    text.append("  ").append(ElectionText.time(note.atMillis())).append("  ").append(note.by());
    text.append("  ").append(note.what()).append('\n');
  }
}
