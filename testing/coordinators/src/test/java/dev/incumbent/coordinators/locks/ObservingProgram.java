package dev.incumbent.coordinators.locks;

import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.locks.Locks;
import java.time.Duration;
import java.util.List;

/**
 * Observes key 0 of the group {@code orders}, or waits for it. Takes the coordinator's URI, and
 * {@code observe} or {@code lock}.
 */
final class ObservingProgram implements ElectionObserver {
  public static void main(String[] arguments) throws Exception {
    try (Incumbent incumbent = Incumbent.connect(arguments[0])) {
      Locks locks = Locks.builder(incumbent, "orders").build();
      if (arguments[1].equals("lock")) {
        long token = locks.call(0, Duration.ofMinutes(2), lock -> lock.token().value());
        System.out.println("acquired " + token);
      } else {
        incumbent
            .coordinator()
            .elections()
            .observe(List.of(locks.electionOf(0)), new ObservingProgram());
        System.in.readAllBytes();
      }
    }
  }

  @Override
  public void resync(ElectionEvent.Position at, List<ElectionView> views) {
    System.out.println("observing");
    views.forEach(
        view -> view.history().forEach(it -> System.out.println("ended " + it.token().value())));
  }

  @Override
  public void event(ElectionEvent event) {
    if (event.kind() == ElectionEvent.Kind.ENDED) {
      System.out.println("ended " + event.token().orElseThrow().value());
    }
  }
}
