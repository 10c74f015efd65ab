package dev.incumbent.monitor.dashboard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.gson.JsonObject;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.EndReason;
import dev.incumbent.internal.ServiceErrors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DashboardViewsTest {
  /** All lack a standby, and the last one also a leader. */
  private static final DashboardViews VIEWS =
      views(
          IntStream.range(0, 10_000)
              .mapToObj(n ->
                  n == 9_999
                      ? new Listing("tenant-9999")
                      : new Listing("tenant-%04d".formatted(n)).led(1)));

  private static DashboardViews views(Stream<Listing> listings) {
    return new DashboardViews(
        Listing.judge(listings.toList()), Listing::explain, List.of(), Listing.NOW);
  }

  private static List<String> values(JsonObject view, String array, String field) {
    return view.getAsJsonArray(array).asList().stream()
        .map(it -> it.getAsJsonObject().get(field).getAsString())
        .toList();
  }

  @Test
  void sendsOnePageOfTenThousandElections() {
    assertThat(values(VIEWS.elections(Map.of("page", "2")), "rows", "name"))
        .hasSize(50)
        .startsWith("tenant-0050");
    assertThat(values(VIEWS.elections(Map.of("page", "999")), "rows", "name"))
        .hasSize(50)
        .endsWith("tenant-9999");
  }

  @Test
  void searchesAllNamesAndLeaders() {
    assertThat(values(VIEWS.elections(Map.of("q", "NT-9998")), "rows", "name"))
        .containsExactly("tenant-9998");
    assertThat(VIEWS.elections(Map.of("q", "anna")).get("matches").getAsInt()).isEqualTo(9_999);
    assertThat(VIEWS.elections(Map.of("show", "jobs")).get("matches").getAsInt()).isZero();
  }

  @Test
  void showsProblemsOfSeveralKindsWithOneErrorAsOneEntry() {
    String full = "ERROR: could not extend file \"base/5/%d\": No space left on device";
    Listing vacant = new Listing("mail");
    for (int i = 0; i < 3; i++) {
      vacant.ended(EndReason.PROMOTION_FAILED, Duration.ZERO, "claim: " + full.formatted(i));
    }
    String error = "PSQLException: " + full.formatted(77) + "; in DataAccessException: INSERT";
    Listing failing =
        new Listing("orders").metadata(ServiceErrors.metadata(Optional.of(error)).toUtf8());

    JsonObject view = views(Stream.of(vacant, failing.led(1).standby())).attention();

    assertThat(values(view, "concerns", "affected")).containsExactly("2");
    assertThat(values(view, "concerns", "title")).containsExactly("No leader");
    assertThat(values(view, "concerns", "detail").getFirst()).endsWith("No space left on device");
  }

  @Test
  void showsFailedClaimsOnOneReadOnlyServerAsOneEntry() {
    String error =
        "fence 'database': fence scope '%1$s' of 4ba9/%1$s, token 10: could not be claimed: the"
            + " server is read-only";
    Stream<Listing> blocked =
        Stream.of("mail", "orders")
            .map(it ->
                new Listing(it)
                    .ended(EndReason.PROMOTION_FAILED, Duration.ZERO, error.formatted(it)));

    assertThat(values(views(blocked).attention(), "concerns", "affected")).containsExactly("2");
  }

  @Test
  void groupsProblemsByCauseWithTheMostUrgentFirst() {
    assertThat(values(VIEWS.attention(), "concerns", "affected")).containsExactly("1", "9999");
    assertThat(VIEWS.counts().get("concerns").getAsInt()).isEqualTo(2);
    assertThat(VIEWS.counts().get("critical").getAsInt()).isEqualTo(1);
  }

  @Test
  void countsAnElectionAsIdleOnlyIfItNeedsNoLeader() {
    JsonObject counts =
        views(
                Stream.of(
                    new Listing("orders").led(1).standby(),
                    new Listing("job/nightly"),
                    new Listing("job/hourly"),
                    new Listing("vacant")))
            .counts();
    assertThat(Stream.of("elections", "led", "idle", "critical"))
        .map(it -> counts.get(it).getAsInt())
        .containsExactly(4, 1, 2, 1);
  }

  @Test
  void keepsFiftyCausesAndCountsAll() {
    DashboardViews views =
        views(
            IntStream.range(0, 60)
                .mapToObj(n ->
                    new Listing("e" + n)
                        .conditions(
                            false, false, new Conditions.LockDelay(Listing.TOKEN, n + 1), null)));
    assertThat(values(views.attention(), "concerns", "subject")).hasSize(50);
    assertThat(views.counts().get("concerns").getAsInt()).isEqualTo(60);
  }

  @Test
  void aShardGroupIsOneRowAndOneProblem() {
    DashboardViews views =
        views(
            IntStream.range(0, 300)
                .mapToObj(n ->
                    n < 10
                        ? new Listing("mail/shard/" + n).led(1)
                        : new Listing("mail/shard/" + n)));
    assertThat(views.elections(Map.of()).get("rows").toString())
        .containsOnlyOnce("\"name\"")
        .contains("\"shards\":300,\"owners\":{\"anna\":10}");
    assertThat(views.attention().get("concerns").toString())
        .containsOnlyOnce("No owner")
        .contains("290 of 300 shards");
  }

  @Test
  void rejectsAnInvalidPageOrFilter() {
    for (Map<String, String> query :
        List.of(Map.of("page", "0"), Map.of("page", "x"), Map.of("show", "x"))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> VIEWS.elections(query))
          .withMessageContaining("expected");
    }
  }
}
