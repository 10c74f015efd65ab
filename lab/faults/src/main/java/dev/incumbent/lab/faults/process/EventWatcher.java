package dev.incumbent.lab.faults.process;

import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import java.util.List;

/** Observes all elections, and reports each event with its position (I13). */
record EventWatcher(RecorderChannel channel) implements ElectionObserver {
  @Override
  public void resync(ElectionEvent.Position at, List<ElectionView> views) {
    channel.report("observed", "resync", at.index(), at.ordinal(), "");
  }

  @Override
  public void event(ElectionEvent event) {
    String token = event.token().map(Object::toString).orElse("-");
    channel.report(
        "observed",
        "event",
        event.position().index(),
        event.position().ordinal(),
        event.election() + " " + event.kind() + " " + event.candidate() + " " + token);
  }
}
