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

    obstacles.report(new ClientAction.CannotLead(1, "no table"));
    obstacles.report(new ClientAction.CannotLead(2, "no row"));
    obstacles.clear(1);
    obstacles.clear(2);
    obstacles.clear(3);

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

    obstacles.report(new ClientAction.CannotLead(1, "No driver for jdbc:x://db?password=planted"));

    assertThat(told).containsExactly(Optional.of("No driver for jdbc:x://db?password=***"));
  }

  @Test
  void denialOutlastsItsCandidacyUntilALaterOneLeads() {
    LeadObstacles obstacles = new LeadObstacles(Duration.ofHours(1), told::add);

    obstacles.reportDenial("billing", "no permission");
    obstacles.clear(1);
    obstacles.clearDenial("orders");
    obstacles.clearDenial("billing");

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

    obstacles.report(new ClientAction.CannotLead(1, "no table"));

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
