package dev.incumbent.monitor.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Read;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.monitor.exporter.ElectionMetrics;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.format.LockOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.ElectionHealth.Kind;
import dev.incumbent.monitor.health.ElectionHealth.Problem;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.monitor.health.LockEntry;
import dev.incumbent.monitor.read.ElectionMonitor;
import dev.incumbent.monitor.read.JobMonitor.JobOverview;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockRulesTest {
  private static final Duration JUST_NOW = Duration.ofSeconds(1);

  private static final String HOLDER = "web-1" + LockNames.CANDIDATE_SUFFIX;

  private static Listing lock(String name) {
    return new Listing(name).by(HOLDER);
  }

  /** All 256 elections have been used, one is held, and two are paused. */
  private static List<Listing> group() {
    List<Listing> stripes = new ArrayList<>();
    for (int n = 0; n < 256; n++) {
      stripes.add(
          lock("orders/lock/" + n)
              .ended(EndReason.RESIGNED, JUST_NOW, "[job lock=1 wait=" + n + " timeouts=2]")
              .ended(EndReason.RESIGNED, Duration.ofHours(1), "[job lock=1 wait=999 timeouts=9]")
              .conditions(n < 2, false, null, null));
    }
    stripes.get(7).metadata("[job lock=1 key=610a62]").heldFor(JUST_NOW).standby();
    return stripes;
  }

  @ParameterizedTest
  @ValueSource(strings = {"report", "job/report", "orders/lock/7"})
  void reportsNoProblemAfterHoldersHaveCrashed(String name) {
    Listing crashed = lock(name);
    for (int i = 0; i < 5; i++) {
      crashed.ended(EndReason.EXPIRED, JUST_NOW, "");
    }
    Listing thenRun = new Listing(name).ended(EndReason.EXPIRED, JUST_NOW, "");
    thenRun.by(HOLDER).ended(EndReason.EXPIRED, JUST_NOW, "");

    for (Listing it : List.of(crashed, thenRun, lock(name).led(60_000))) {
      assertThat(it.health().isFencedLock()).isTrue();
      assertThat(it.health().isIdle()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"report", "orders/lock/7"})
  void reportsAFailedClaimOnlyWhileItIsRecent(String name) {
    for (int seconds : List.of(5, 45)) {
      long at = Listing.NOW.minusSeconds(seconds).toEpochMilli();
      var failed = new Conditions.FailedPromotion(Listing.TOKEN, Listing.ANNA, "no table", at);
      Listing it = lock(name).ended(EndReason.PROMOTION_FAILED, Duration.ofSeconds(seconds), "");

      assertThat(it.conditions(false, false, null, failed).health().problems())
          .isEqualTo(seconds == 5 ? List.of(Problem.BLOCKED) : List.of());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"report", "orders/lock/7"})
  void reportsALongHoldSoonerIfAnotherReplicaWaits(String name) {
    assertThat(lock(name).heldFor(Duration.ofSeconds(60)).concerns()).isEmpty();
    assertThat(lock(name).heldFor(Duration.ofSeconds(10)).standby().concerns()).isEmpty();

    for (Listing it :
        List.of(
            lock(name).heldFor(Duration.ofSeconds(61)),
            lock(name).heldFor(Duration.ofSeconds(11)).standby())) {
      assertThat(it.health().problems()).containsExactly(Problem.LONG_HOLD);
      assertThat(it.concerns().getFirst().remedies().get(1).command())
          .isEqualTo("incumbent revoke " + name + " --token 7");
    }
  }

  @Test
  void acceptsALongHoldOfACommandUntilAnApplicationWaits() {
    Listing command = new Listing("migrate").metadata(LockNames.MARK).heldFor(Duration.ofHours(1));

    assertThat(command.standby().health().kind()).isEqualTo(Kind.LOCK);
    assertThat(command.concerns()).isEmpty();
    assertThat(command.standby(HOLDER).health().problems()).containsExactly(Problem.LONG_HOLD);
  }

  @Test
  void namesTheKeyOfALongHoldOnOneLine() {
    Listing stuck = lock("orders/lock/029406").metadata(LockNames.metadata("%s 42\n").toUtf8());

    assertThat(stuck.heldFor(Duration.ofHours(1)).concerns().getFirst().detail())
        .contains("has held key '%s 42", "' (orders/lock/029406)")
        .doesNotContain("\n");
  }

  @Test
  void keepsTheLongHoldsOfOneReplicaApart() {
    Stream<Concern> holds =
        Stream.of("orders/lock/10", "orders/lock/99")
            .flatMap(it -> lock(it).heldFor(Duration.ofHours(1)).concerns().stream());

    assertThat(Concern.byCause(holds, it -> it)).hasSize(2);
  }

  @Test
  void printsTimeoutsOnlyAsALowerBound() {
    Listing stuck = lock("orders/lock/7").heldFor(Duration.ofMillis(50_204)).standby();
    LockEntry group = LockEntry.of(List.of(stuck.health()), Listing.NOW).orElseThrow();

    assertThat(LockOutput.line(group))
        .isEqualTo("orders/lock/*  1 held, 1 waiting; lock-group: LONG HOLD; held for 50s");
    assertThat(LockOutput.line(LockEntry.of(Listing.judge(group()), Listing.NOW).orElseThrow()))
        .endsWith("; timeouts reported recently: at least 512");
    assertThat(HealthOutput.line(group().get(7).health()))
        .contains("held for")
        .doesNotContain("timeouts");
  }

  @Test
  void keepsAServiceThatHasTheNameOfAStripeOrOfAFormerLock() {
    Listing reused = new Listing("report").ended(EndReason.RESIGNED, JUST_NOW, "");
    reused.by(HOLDER).ended(EndReason.RESIGNED, JUST_NOW, "[job lock=1]");

    assertThat(reused.health().problems()).containsExactly(Problem.NO_LEADER);
    assertThat(new Listing("door/lock/1").led(1).health().kind()).isEqualTo(Kind.SERVICE);
    assertThat(
            new Listing("door/lock/1").ended(EndReason.EXPIRED, JUST_NOW, "").health().problems())
        .containsExactly(Problem.NO_LEADER);
  }

  @Test
  void showsAGroupAsOneRowBesideAShardGroupOfTheSameName() {
    List<Listing> all = group();
    all.add(new Listing("orders/shard/0").led(1));
    DashboardViews views =
        new DashboardViews(Listing.judge(all), Listing::explain, List.of(), Listing.NOW);

    assertThat(views.counts().toString())
        .contains("\"all\":2", "\"locks\":1", "\"shards\":1", "\"elections\":2", "\"concerns\":1");
    assertThat(views.elections(Map.of("show", "locks")).toString())
        .contains("\"kind\":\"lock-group\"", "\"key\":\"a\\nb\"", "\"waiting\":1")
        .contains("\"longestWaitMillis\":255", "\"timeouts\":512");
    assertThat(views.group("orders/lock/*").get("findKey").getAsString())
        .isEqualTo("incumbent show orders --key <key>");
  }

  @Test
  void exportsAGroupAsAHandfulOfSeries() {
    var overview =
        new ElectionMonitor.Overview(
            Optional.of(
                HealthReport.of(group().stream().map(Listing::listed).toList(), Listing.NOW)),
            Optional.empty());

    String text = ElectionMetrics.of(overview, JobOverview.NONE, "").toString();

    assertThat(text.lines().filter(it -> it.contains("orders")))
        .hasSize(8)
        .contains(
            "incumbent_election_problem{election=\"orders/lock/*\",kind=\"lock-group\","
                + "group=\"orders\",problem=\"paused\"} 1",
            "incumbent_lock_current_hold_seconds{election=\"orders/lock/*\"} 1",
            "incumbent_lock_holders{election=\"orders/lock/*\"} 1",
            "incumbent_lock_longest_wait_seconds{election=\"orders/lock/*\"} 0.255",
            "incumbent_lock_recent_timeouts{election=\"orders/lock/*\"} 512");
  }

  @Test
  void givesAGroupEveryFieldOfAnElectionAndPrintsAKeyOnOneLine() {
    List<ElectionHealth> stripes = Listing.judge(group());
    LockEntry group = LockEntry.of(stripes, Listing.NOW).orElseThrow();
    Read<?> read = new Read<>("", 1, true, OptionalLong.empty());

    JsonObject json = LockOutput.json(group, read);

    assertThat(json.keySet())
        .containsAll(HealthOutput.json(new Listing("service").health(), read).keySet());
    assertThat(LockOutput.full(group).lines())
        .hasSize(4)
        .anyMatch(it -> it.startsWith("orders/lock/*  1 held, 1 waiting; lock-group: PAUSED"))
        .anyMatch(it -> it.contains("with token 7 for key 'a b'"));
  }
}
