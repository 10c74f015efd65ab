package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class LeadObstaclesTest {
  private final Queue<Optional<String>> told = new ArrayDeque<>();

  @Test
  void reportsAnObstacleWhileAnyCandidacyHasOne() {
    LeadObstacles obstacles = new LeadObstacles(Duration.ofHours(1), told::add);

    obstacles.met(new ClientAction.CannotLead(1, "no table"));
    obstacles.met(new ClientAction.CannotLead(2, "no row"));
    obstacles.over(1);
    obstacles.over(2);
    obstacles.over(3);

    assertThat(told)
        .containsExactly(
            Optional.of("no table"),
            Optional.of("no table"),
            Optional.of("no row"),
            Optional.empty());
  }

  @Test
  void masksAPasswordInADriversError() {
    LeadObstacles obstacles = new LeadObstacles(Duration.ofHours(1), told::add);

    obstacles.met(new ClientAction.CannotLead(1, "No driver for jdbc:x://db?password=planted"));

    assertThat(told).containsExactly(Optional.of("No driver for jdbc:x://db?password=***"));
  }

  @Test
  void denialOutlastsItsCandidacyUntilALaterOneLeads() {
    LeadObstacles obstacles = new LeadObstacles(Duration.ofHours(1), told::add);

    obstacles.denied("billing", "no permission");
    obstacles.over(1);
    obstacles.permitted("orders");
    obstacles.permitted("billing");

    assertThat(told).containsExactly(Optional.of("no permission"), Optional.empty());
  }

  @Test
  void forgetsWhatACandidateDoesNotMeetAgain() {
    LeadObstacles obstacles =
        new LeadObstacles(
            Duration.ofMillis(1),
            why -> {
              synchronized (told) {
                told.add(why);
              }
            });

    obstacles.met(new ClientAction.CannotLead(1, "no table"));

    Await.until(
        "it is over",
        () -> {
          synchronized (told) {
            return told.size() == 2;
          }
        });
    assertThat(told).containsExactly(Optional.of("no table"), Optional.empty());
  }
}
