package dev.incumbent.kit.coordinator;

import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingTarget;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A fencing action that only records its targets. */
final class RecordingAction implements FencingAction {
  private final List<String> journal;
  private final Consumer<FencingTarget> effect;
  private final List<FencingTarget> targets = new CopyOnWriteArrayList<>();

  /**
   * Creates an action that runs {@code effect} on each call.
   *
   * @param effect throws to make the action fail
   */
  RecordingAction(List<String> journal, Consumer<FencingTarget> effect) {
    this.journal = journal;
    this.effect = effect;
  }

  @Override
  public String name() {
    return "recording";
  }

  @Override
  public void fence(FencingTarget target) {
    targets.add(target);
    effect.accept(target);
    journal.add("fences " + target.predecessor().token());
  }

  /** Returns the target of each call, including the calls that failed. */
  List<FencingTarget> targets() {
    return targets;
  }
}
