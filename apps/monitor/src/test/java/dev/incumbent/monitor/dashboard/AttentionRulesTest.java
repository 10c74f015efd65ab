package dev.incumbent.monitor.dashboard;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.NodeReport;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.monitor.dashboard.Concern.Kind;
import dev.incumbent.monitor.format.HealthOutput;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.output.ShellWords;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun;
import dev.incumbent.periodic.PeriodicRun.Result;
import dev.incumbent.session.NodeView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AttentionRulesTest {
  private static List<Kind> kinds(Listing listing) {
    return listing.concerns().stream().map(Concern::kind).toList();
  }

  private static String command(Listing listing) {
    return listing.concerns().getFirst().remedies().getFirst().command();
  }

  private static Listing healthy() {
    return new Listing("orders").led(100).standby();
  }

  @Test
  void l12_theMarkOfACronTickIsNoSuccessOfAService() {
    Listing marked = healthy().completed();
    ElectionHealth health =
        HealthReport.of(List.of(marked.listed()), Instant.EPOCH).elections().getFirst();

    assertThat(kinds(marked)).isEmpty();
    assertThat(health.kind()).isEqualTo(ElectionHealth.Kind.SERVICE);
    assertThat(health.endedRuns()).isEqualTo(JobStatus.NONE);
  }

  @Test
  void aServiceNeedsALiveLeaderAndAStandby() {
    assertThat(kinds(healthy())).isEmpty();
    assertThat(kinds(new Listing("orders").led(100))).containsExactly(Kind.NO_STANDBY);
    assertThat(kinds(new Listing("orders").led(5_001).standby())).containsExactly(Kind.NO_LEADER);
    assertThat(kinds(new Listing("orders"))).containsExactly(Kind.NO_LEADER);
    assertThat(kinds(new Listing("job/orders/eu"))).containsExactly(Kind.NO_LEADER);
  }

  @Test
  void finishedWorkNeedsNoLeaderUnlessALaterOneHasCrashed() {
    String finished = "[job finished=1]";
    Listing done = new Listing("e").ended(EndReason.RESIGNED, ofMinutes(2), finished);
    Listing crashed =
        new Listing("e")
            .ended(EndReason.EXPIRED, ofMinutes(1), "")
            .ended(EndReason.RESIGNED, ofMinutes(2), finished);

    assertThat(kinds(done)).isEmpty();
    assertThat(kinds(crashed)).containsExactly(Kind.NO_LEADER);
    assertThat(kinds(done.led(5_001))).containsExactly(Kind.NO_LEADER);
  }

  @Test
  void aReplicaThatWaitsForTheOldLeaseIsNotToldToStart() {
    for (String name : List.of("orders", "mail/shard/0")) {
      Concern concern = new Listing(name).led(5_001).standby().concerns().getFirst();

      assertThat(concern.detail()).endsWith("bert is waiting for the old lease of 5s to end.");
      assertThat(concern.remedies().toString()).doesNotContain("Start");
    }
  }

  @Test
  void aQueuedReplicaThatDoesNotTakeOverCountsAsDeadUntilAnotherJoins() {
    Listing listing = new Listing("orders").led(5_001).standby();
    List<ElectionHealth> read = List.of(listing.health());
    Instant later = Listing.NOW.plusSeconds(15);
    LeaseWaits waits = LeaseWaits.NONE.next(read, Listing.NOW).next(read, later);

    assertThat(
            new ElectionConcerns(read.getFirst(), Optional.empty(), waits, later)
                .concerns()
                .toString())
        .contains("Start or reconnect a replica");
    assertThat(waits.isWaiting(listing.standby("carl").health(), later)).isTrue();
  }

  @Test
  void offersNoDeletionWhileAHolderMayOnlyBeCutOff() {
    Concern concern = new Listing("orders").led(5_001).concerns().getFirst();

    assertThat(concern.detail()).endsWith("is dead or cut off.");
    assertThat(concern.remedies())
        .extracting(Concern.Remedy::command)
        .containsExactly("incumbent show orders");
  }

  @Test
  void aShardNeedsNoStandbyAndJobsAndMemberSlotsMayBeVacant() {
    assertThat(kinds(new Listing("mail/shard/3").led(100))).isEmpty();
    assertThat(kinds(new Listing("mail/shard/3"))).containsExactly(Kind.NO_OWNER);
    assertThat(kinds(new Listing("mail/member/3"))).isEmpty();
    assertThat(kinds(new Listing("job/settle"))).isEmpty();
  }

  @Test
  void aPauseOrABlockExplainsAVacancyAndNamesItsRemedy() {
    Listing paused = new Listing("orders").conditions(true, false, null, null);
    assertThat(kinds(paused)).containsExactly(Kind.PAUSED);
    assertThat(command(paused)).isEqualTo("incumbent resume orders");

    Conditions.LockDelay delay = new Conditions.LockDelay(Listing.TOKEN, 60_000);
    Conditions.FailedPromotion failed =
        new Conditions.FailedPromotion(Listing.TOKEN, Listing.ANNA, "no table", 0);
    Map.of(
            new Listing("orders").conditions(false, true, null, null), "incumbent status",
            new Listing("orders").conditions(false, false, delay, null),
                "incumbent confirm-dead orders --token 7",
            new Listing("-x").conditions(false, false, delay, null),
                "incumbent confirm-dead --token 7 -- -x",
            new Listing("orders").conditions(false, false, null, failed), "incumbent show orders")
        .forEach((blocked, remedy) -> {
          assertThat(kinds(blocked)).containsExactly(Kind.BLOCKED);
          assertThat(command(blocked)).isEqualTo(remedy);
        });
  }

  @Test
  void threeUnplannedEndsInFifteenMinutesAreFlapping() {
    Listing listing =
        healthy()
            .ended(EndReason.EXPIRED, ofMinutes(1), "")
            .ended(EndReason.HANDED_OVER, ofMinutes(2), "")
            .ended(EndReason.REVOKED, ofMinutes(3), "")
            .ended(EndReason.CRASHED, ofMinutes(14), "")
            .ended(EndReason.CRASHED, ofMinutes(16), "");
    assertThat(kinds(listing)).isEmpty();
    assertThat(kinds(listing.ended(EndReason.UNHEALTHY, ofMinutes(5), "")))
        .containsExactly(Kind.FLAPPING);
  }

  @Test
  void flappingEndsAfterTwoSteadyMinutes() {
    Listing listing = healthy();
    for (int i = 3; i <= 5; i++) {
      listing.ended(EndReason.CRASHED, ofMinutes(i), "");
    }
    assertThat(kinds(listing)).isEmpty();
  }

  @Test
  void aServiceThatKeepsExitingIsFlappingButAJobOrALockIsNot() {
    Listing service = healthy();
    Listing lock = new Listing("migrate");
    Listing job = hourlyJob(Result.SUCCEEDED, ofMinutes(1));
    for (int i = 2; i <= 4; i++) {
      assertThat(kinds(service)).isEmpty();
      service.ended(EndReason.RESIGNED, ofMinutes(i), exited(3));
      lock.ended(EndReason.RESIGNED, ofMinutes(i), JobRecord.asLock(exited(3)));
      job.ended(EndReason.RESIGNED, ofMinutes(i), exited(3));
    }
    assertThat(kinds(service)).containsExactly(Kind.FLAPPING);
    assertThat(service.concerns().getFirst().detail()).contains("exit code 3");
    assertThat(kinds(lock)).isEmpty();
    assertThat(kinds(job)).isEmpty();
  }

  @Test
  void aLeaderOrAMemberThatPublishesAnErrorIsFailing() {
    Optional<String> error = Optional.of("no [broker] at address=100% password=secret");
    Listing service =
        new Listing("orders").metadata(ServiceErrors.metadata(error).toUtf8()).standby();
    String report =
        "shards=1 state=active owns= token=7" + ServiceErrors.field(error) + " address=";

    for (Listing listing : List.of(service, new Listing("mail/member/0").metadata(report))) {
      assertThat(kinds(listing.led(1))).containsExactly(Kind.FAILING);
      assertThat(listing.concerns().getFirst().detail())
          .isEqualTo("no [broker] at address=100% password=***");
    }
    assertThat(HealthOutput.full(service.health()))
        .contains("last error no [broker]")
        .doesNotContain("[job");
    assertThat(kinds(service.led(5_001))).containsExactly(Kind.NO_LEADER);
    assertThat(kinds(service.metadata("[job error=%x]").led(1))).isEmpty();
    assertThat(kinds(service.metadata("own error=none").led(1))).isEmpty();
  }

  private static String exited(int code) {
    PeriodicRun run =
        new PeriodicRun(
            "anna", Instant.EPOCH, Optional.of(Duration.ZERO), Result.FAILED, OptionalInt.of(code));
    return JobRecord.detail(JobStatus.NONE.after(run, run.start()), JobStatus.NONE);
  }

  @Test
  void aLockNeedsNoLeaderOrStandbyUntilAServiceTakesItsName() {
    String mark = JobRecord.lockMetadata().toUtf8();
    assertThat(kinds(new Listing("migrate").metadata(mark).led(1))).isEmpty();
    Listing crashed =
        new Listing("migrate")
            .ended(EndReason.EXPIRED, ofMinutes(1), "")
            .ended(EndReason.RESIGNED, ofMinutes(2), mark);
    assertThat(kinds(crashed)).isEmpty();
    assertThat(kinds(crashed.metadata("10.0.0.7").led(1))).isEmpty();
    assertThat(kinds(crashed.metadata("").led(1))).containsExactly(Kind.NO_STANDBY);
  }

  @Test
  void aCompletedRunClassifiesACommandAsALockButNotAJavaService() {
    PeriodicRun run =
        new PeriodicRun(
            "anna", Instant.EPOCH, Optional.of(Duration.ZERO), Result.SUCCEEDED, OptionalInt.of(0));
    String record = JobRecord.detail(JobStatus.NONE.after(run, run.start()), JobStatus.NONE);
    assertThat(kinds(new Listing("a").completed().ended(EndReason.RESIGNED, ofMinutes(1), record)))
        .isEmpty();
    assertThat(kinds(new Listing("a").completed().ended(EndReason.RESIGNED, ofMinutes(1), "")))
        .containsExactly(Kind.NO_LEADER);
  }

  @Test
  void theMembersShardCountDeterminesWhichShardsNeedAnOwner() {
    Listing member = new Listing("mail/member/0").metadata("shards=3 state=active ").led(1);
    assertThat(
            Listing.judge(
                List.of(
                    member,
                    new Listing("mail/shard/0").led(1),
                    new Listing("mail/shard/1"),
                    new Listing("mail/shard/3"))))
        .filteredOn(it -> !it.problems().isEmpty())
        .extracting(ElectionHealth::name)
        .containsExactly("mail/shard/1", "mail/shard/2");
  }

  @Test
  void aFailedPromotionBlocksNeitherASlotNorARetiredShard() {
    var failed = new Conditions.FailedPromotion(Listing.TOKEN, Listing.ANNA, "too late", 0);
    List<Listing> group =
        List.of(
            new Listing("mail/member/0").conditions(false, false, null, failed),
            new Listing("mail/member/1").metadata("shards=1 state=active ").led(1),
            new Listing("mail/shard/0").conditions(false, false, null, failed),
            new Listing("mail/shard/1").conditions(false, false, null, failed));

    assertThat(Listing.judge(group))
        .filteredOn(it -> !it.problems().isEmpty())
        .extracting(ElectionHealth::name)
        .containsExactly("mail/shard/0");
  }

  @Test
  void aPausedJobIsNotAlsoOverdue() {
    assertThat(
            kinds(
                hourlyJob(Result.SUCCEEDED, Duration.ofHours(5))
                    .conditions(true, false, null, null)))
        .containsExactly(Kind.PAUSED);
  }

  @Test
  void aJobIsJudgedByItsRunsAndNotByItsVacancy() {
    assertThat(kinds(hourlyJob(Result.SUCCEEDED, ofMinutes(5)))).isEmpty();
    assertThat(kinds(hourlyJob(Result.FAILED, ofMinutes(1)))).containsExactly(Kind.FAILED);
    assertThat(kinds(hourlyJob(Result.SUCCEEDED, Duration.ofHours(5))))
        .containsExactly(Kind.OVERDUE);
  }

  @Test
  void leavesTheDueTimeForThePageToFormat() {
    Concern overdue = hourlyJob(Result.SUCCEEDED, Duration.ofHours(5)).concerns().getFirst();
    assertThat(overdue.dueAt()).contains(Listing.NOW.minus(Duration.ofHours(4)));
    assertThat(overdue.detail()).doesNotContain("2026");
  }

  private static Listing hourlyJob(Result result, Duration ago) {
    Instant start = Listing.NOW.minus(ago);
    JobStatus before = JobStatus.NONE.scheduled(JobSchedule.every(Duration.ofHours(1)), start);
    PeriodicRun run =
        new PeriodicRun(
            "anna", start, Optional.of(Duration.ofSeconds(1)), result, OptionalInt.empty());
    return new Listing("report")
        .ended(EndReason.RESIGNED, ago, JobRecord.detail(before.after(run, start), before));
  }

  @Test
  void quotesEveryNameThatAShellWouldInterpret() {
    assertThat(ShellWords.quote("orders/eu-1")).isEqualTo("orders/eu-1");
    assertThat(ShellWords.quote("it's")).isEqualTo("'it'\\''s'");
    Stream.of("a b", "$(id)", "`id`", "a;b", "*", "~", "#a", "!a", "=a", "{a,b}", "<a>", "a\\b")
        .forEach(name -> assertThat(ShellWords.quote(name)).isEqualTo("'" + name + "'"));
  }

  @Test
  void nodesNeedAQuorumDiskSpaceAndAValidCertificate() {
    NodeReport down = new NodeReport("c", Optional.empty(), Optional.empty());
    Map<String, Long> expiring =
        Map.of(
            "tls.required", 1L, "tls.expiry.epoch.seconds", Listing.NOW.getEpochSecond() + 86_400);
    assertThat(
            kinds(node("a", true, Map.of()), node("b", true, Map.of()), node("c", true, Map.of())))
        .isEmpty();
    assertThat(
            kinds(node("a", true, expiring), node("b", true, Map.of("disk.nearly.full", 1L)), down))
        .containsExactly(Kind.NODE_DOWN, Kind.DISK_FULL, Kind.SECURITY);
    assertThat(kinds(node("a", false, Map.of()), down))
        .containsExactly(Kind.NO_QUORUM, Kind.NODE_DOWN);
  }

  @Test
  void aSlowDiskIsReportedOnceWithItsNode() {
    NodeReport healthy = node("a", true, Map.of("disk.too.slow", 0L));
    NodeReport slow = node("b", true, Map.of("disk.too.slow", 1L));

    assertThat(NodeRules.concerns(List.of(healthy, slow, slow), Listing.NOW))
        .extracting(Concern::detail)
        .containsExactly("b syncs too slowly for Raft elections. Use a faster disk.");
  }

  private static List<Kind> kinds(NodeReport... reports) {
    return NodeRules.concerns(List.of(reports), Listing.NOW).stream().map(Concern::kind).toList();
  }

  @Test
  void aLostMajorityIsOneConcernThatNamesTheRecovery() {
    NodeReport survivor = node("a", false, Map.of("member.lost:b", 1L, "member.lost:c", 1L));
    NodeReport empty = new NodeReport("b", Optional.empty(), Optional.empty());

    assertThat(NodeRules.concerns(List.of(survivor, empty), Listing.NOW))
        .singleElement()
        .extracting(Concern::detail)
        .asString()
        .contains("majority is lost: b, c", "Recovering from a lost majority");
  }

  private static NodeReport node(String name, boolean quorum, Map<String, Long> counters) {
    List<NodeView.Voter> voters =
        Stream.of("a", "b", "c").map(it -> new NodeView.Voter(it, it)).toList();
    NodeView view =
        new NodeView(
            "cluster",
            name,
            name,
            NodeView.Role.FOLLOWER,
            false,
            quorum,
            1,
            "",
            1,
            1,
            0,
            OptionalLong.empty(),
            false,
            voters,
            new TreeMap<>(counters));
    return new NodeReport(name, Optional.of(view), Optional.empty());
  }
}
