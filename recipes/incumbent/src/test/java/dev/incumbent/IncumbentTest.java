package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.testing.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("client")
@Timeout(60)
final class IncumbentTest {
  private final Replicas replicas = new Replicas();
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    replicas.close();
  }

  @Test
  void fastFailoverIsOptInAndNeedsAFence() {
    Fence fence =
        new Fence() {
          @Override
          public String name() {
            return "db";
          }

          @Override
          public void claim(Claim claim) {}
        };
    LeadOptions fast = LeadOptions.defaults().fastFailover();

    assertThat(LeadOptions.defaults().fencedBy(fence).campaign("mail").fastFailover()).isFalse();
    assertThat(fast.fencedBy(fence).campaign("mail").fastFailover()).isTrue();
    assertThat(LeadOptions.defaults().fencedBy(fence).campaign("mail").revocation())
        .isEqualTo(Revocation.AFTER_LEASE);
    assertThat(fast.fencedBy(fence).campaign("mail").revocation())
        .isEqualTo(Revocation.ON_SUSPICION);
    assertThatThrownBy(() -> fast.campaign("mail"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Fast failover of 'mail' needs a fence");
  }

  private void tell(String what) {
    told.add(what);
  }

  private String next() throws InterruptedException {
    return String.valueOf(told.poll(30, TimeUnit.SECONDS));
  }

  private static void awaitQueue(Incumbent replica, String election) throws Exception {
    ElectionName name = new ElectionName(election);
    while (replica
        .coordinator()
        .elections()
        .find(name, Freshness.LINEARIZABLE)
        .get(30, TimeUnit.SECONDS)
        .value()
        .filter(it -> !it.view().queue().isEmpty())
        .isEmpty()) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
  }

  private LeadershipListener listener() {
    return new LeadershipListener() {
      @Override
      public void stands(ElectionName election, CandidateName candidate) {
        tell("stands in " + election);
      }

      @Override
      public void started(Leadership leadership) {
        tell("started " + leadership.token());
      }

      @Override
      public void failed(Leadership leadership, Throwable failure) {
        tell("failed " + failure.getMessage());
      }

      @Override
      public void refused(Leadership leadership, StaleTokenException refusal) {
        tell("refused " + refusal.failure().value());
      }

      @Override
      public void ended(Leadership leadership, EndReason reason) {
        tell("ended " + reason);
      }
    };
  }

  private static LeadOptions preferred(int priority, int afterSeconds) {
    return LeadOptions.defaults()
        .priority(priority)
        .campaign(it -> it.preferred(Duration.ofSeconds(afterSeconds), Duration.ofSeconds(1)));
  }

  private void serve(Leadership leadership, String name) throws InterruptedException {
    tell(name);
    leadership.stopSignal().await();
  }

  @Test
  void aDeferredPreferenceStaysDeferredAfterItsWorkHasFailed() throws Exception {
    CountDownLatch fail = new CountDownLatch(1);
    Incumbent broken = replicas.add("a", Duration.ofSeconds(30));
    Candidacy candidacy =
        broken.lead(
            "mail",
            preferred(9, 0),
            _ -> {
              tell("a");
              fail.await();
              throw new IllegalStateException("no mail server");
            });
    assertThat(next()).isEqualTo("a");
    replicas.add("b", Duration.ofSeconds(30)).lead("mail", it -> serve(it, "b"));
    awaitQueue(broken, "mail");

    candidacy.deferPreference(Duration.ofHours(1));
    fail.countDown();

    assertThat(next()).isEqualTo("b");
    awaitQueue(broken, "mail");
    replicas.add("c", Duration.ofSeconds(30)).lead("mail", preferred(5, 2), it -> serve(it, "c"));
    assertThat(next()).as("the later, weaker preference").isEqualTo("c");
    assertThatThrownBy(() -> candidacy.deferPreference(Duration.ofSeconds(-1)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void keepsTheNoteOfWorkThatThrows() throws Exception {
    Incumbent replica = replicas.add("a");
    AtomicInteger runs = new AtomicInteger();

    replica.lead(
        "mail",
        leadership -> {
          if (runs.incrementAndGet() == 1) {
            leadership.annotateEnd("at message 7");
            throw new IllegalStateException("no mail server");
          }
          tell("again");
          leadership.stopSignal().await();
        });

    assertThat(next()).isEqualTo("again");
    var read =
        replica
            .coordinator()
            .elections()
            .find(new ElectionName("mail"), Freshness.LINEARIZABLE)
            .get();
    assertThat(read.value().orElseThrow().view().history().getFirst().detail())
        .contains("at message 7 error: IllegalStateException: no mail server [job ");
  }

  @Test
  void onlyWorkThatReturnsByItselfAndLeavesHasFinished() throws Exception {
    Incumbent replica = replicas.add("a");
    replica.lead("once", leadership -> leadership.annotateEnd("7 rows"));
    replica.lead("again", LeadOptions.defaults().again(Duration.ofDays(1)), _ -> {});
    Candidacy service = replica.lead("service", leadership -> serve(leadership, "a"));
    next();
    service.close();

    assertThat(JobRecord.isLock(awaitEnd(replica, "once"))).isTrue();
    assertThat(JobRecord.strip(awaitEnd(replica, "once").history().getFirst().detail()))
        .isEqualTo("7 rows");
    assertThat(JobRecord.isLock(awaitEnd(replica, "again"))).isFalse();
    assertThat(JobRecord.isLock(awaitEnd(replica, "service"))).isFalse();
  }

  @Test
  void storesAnErrorWithoutItsSecrets() throws Exception {
    Incumbent replica = replicas.add("a");
    replica.lead(
        "mail",
        _ -> {
          throw new IllegalStateException("send --token Sesame https://mail/v1?key=Sesame failed");
        });

    assertThat(awaitEnd(replica, "mail").history().getLast().detail())
        .contains("send --token *** https://mail failed");
  }

  private static ElectionView awaitEnd(Incumbent replica, String election) throws Exception {
    var elections = replica.coordinator().elections();
    for (; ; TimeUnit.MILLISECONDS.sleep(10)) {
      var listed = elections.find(new ElectionName(election), Freshness.LINEARIZABLE).get().value();
      if (listed.filter(it -> !it.view().history().isEmpty()).isPresent()) {
        return listed.get().view();
      }
    }
  }

  @Test
  void shortensALongErrorSoThatItsRecordSurvives() throws Exception {
    Incumbent replica = replicas.add("a");
    replica.lead(
        "mail",
        _ -> {
          tell("led");
          throw new IllegalStateException("wrapper", new Error("[job x]" + "€".repeat(500)));
        });
    assertThat(List.of(next(), next())).containsOnly("led");

    var read =
        replica
            .coordinator()
            .elections()
            .find(new ElectionName("mail"), Freshness.LINEARIZABLE)
            .get();
    assertThat(
            ServiceErrors.of(read.value().orElseThrow().view().history().getFirst()).orElseThrow())
        .matches("Error: .job x.€+…");
  }

  @Test
  void rejoinsAfterItsWorkThrows() throws Exception {
    Incumbent replica = replicas.add("a");
    replica.observe(listener());
    AtomicInteger runs = new AtomicInteger();

    Candidacy candidacy =
        replica.lead(
            "mail",
            _ -> {
              if (runs.incrementAndGet() == 1) {
                throw new IllegalStateException("no mail server");
              }
            });

    assertThat(next()).isEqualTo("stands in mail");
    assertThat(next()).startsWith("started ");
    assertThat(next()).isEqualTo("failed no mail server");
    assertThat(next()).isEqualTo("ended RESIGNED");
    assertThat(next()).isEqualTo("stands in mail");
    assertThat(next()).startsWith("started ");
    assertThat(next()).isEqualTo("ended RESIGNED");
    assertThat(candidacy.finished().toCompletableFuture().get(30, TimeUnit.SECONDS))
        .contains(EndReason.RESIGNED);
    assertThat(runs).hasValue(2);
  }

  @Test
  void reportsNothingForACandidacyClosedWhileWaitingToRejoin() throws Exception {
    Incumbent replica = replicas.add("a");
    replica.observe(listener());
    // Long enough for a busy machine to close it meanwhile, and over before the last wait is.
    LeadOptions again = LeadOptions.defaults().again(Duration.ofSeconds(3));
    Candidacy candidacy = replica.lead("mail", again, _ -> {});
    assertThat(next()).isEqualTo("stands in mail");
    assertThat(next()).startsWith("started ");
    assertThat(next()).isEqualTo("ended RESIGNED");

    TimeUnit.MILLISECONDS.sleep(100);
    candidacy.close();

    assertThat(told.poll(3_500, TimeUnit.MILLISECONDS)).isNull();
  }

  @Test
  void rejoinsAfterAStageFails() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    CompletableFuture<Leadership> second = new CompletableFuture<>();
    AsyncLeaderTask work =
        leadership -> {
          if (runs.incrementAndGet() == 1) {
            return CompletableFuture.failedStage(new IllegalStateException("no shard"));
          }
          second.complete(leadership);
          return leadership.stopSignal().asStage();
        };

    Candidacy candidacy = replicas.add("a").leadAsync("shard", work);

    Leadership leadership = second.get(30, TimeUnit.SECONDS);
    assertThat(candidacy.findLeadership()).contains(leadership);
    candidacy.close();
    assertThat(leadership.stopSignal().cause()).contains(StopSignal.Cause.CLOSING);
    assertThat(candidacy.finished().toCompletableFuture()).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void rejoinsAfterItsWorkReturnsIfConfiguredTo() throws Exception {
    LeadOptions again = LeadOptions.defaults().again(Duration.ZERO);

    replicas.add("a").lead("mail", again, _ -> tell("led"));

    assertThat(next()).isEqualTo("led");
    assertThat(next()).isEqualTo("led");
  }

  @Test
  void runsInOneReplicaAtATime() throws Exception {
    AtomicInteger leading = new AtomicInteger();
    for (String name : new String[] {"a", "b", "c"}) {
      replicas
          .add(name)
          .lead(
              "mail",
              LeadOptions.defaults().candidate(name),
              leadership -> {
                tell(name + " beside " + leading.getAndIncrement());
                leadership.stopSignal().await(Duration.ofMillis(50));
                leading.decrementAndGet();
              });
    }

    assertThat(new String[] {next(), next(), next()})
        .containsExactlyInAnyOrder("a beside 0", "b beside 0", "c beside 0");
  }

  @Test
  void runsOncePerPeriodWhicheverReplicaLeads() throws Exception {
    Duration period = Duration.ofSeconds(4);
    BlockingQueue<Long> runs = new LinkedBlockingQueue<>();
    Incumbent first = replicas.add("a");
    Incumbent second = replicas.add("b");
    first.lead("report", LeadOptions.every(period), _ -> runs.add(System.nanoTime()));
    long one = runs.poll(30, TimeUnit.SECONDS);
    second.lead("report", LeadOptions.every(period), _ -> runs.add(System.nanoTime()));

    first.close();
    long two = runs.poll(30, TimeUnit.SECONDS);
    long three = runs.poll(30, TimeUnit.SECONDS);

    // Less what passes between the beginning and the look at the clock.
    assertThat(Duration.ofNanos(two - one)).isGreaterThan(Duration.ofMillis(3_750));
    assertThat(Duration.ofNanos(three - two)).isGreaterThan(Duration.ofMillis(3_750));
  }

  /** An earlier version's session in the record is enough for that (CHANGELOG.md). */
  @Test
  void repeatsNoRunThatCannotBeRecorded() throws Exception {
    Failure refusal = Failure.rejected("completed run", "of 'report'", "none yet");
    Incumbent replica =
        Incumbent.with(refusingRuns(replicas.add("a").coordinator(), refusal, Integer.MAX_VALUE));

    replica.lead("report", LeadOptions.every(Duration.ofDays(1)), _ -> tell("ran"));

    assertThat(next()).isEqualTo("ran");
    assertThat(told.poll(5, TimeUnit.SECONDS)).isNull();
  }

  @Test
  void rejoinsIfAReplyRevealsThatItsLeadershipWasLost() throws Exception {
    Failure lost = Failure.of(FailureCode.LEADERSHIP_LOST, "the leadership has ended");
    Incumbent replica = Incumbent.with(refusingRuns(replicas.add("a").coordinator(), lost, 1));

    replica.lead("report", LeadOptions.every(Duration.ofDays(1)), _ -> tell("ran"));

    assertThat(next()).isEqualTo("ran");
    assertThat(next()).isEqualTo("ran");
  }

  /** The real one, but for the first answers to {@code recordRun}. */
  private static Coordinator refusingRuns(Coordinator real, Failure refusal, int times) {
    AtomicInteger left = new AtomicInteger(times);
    Elections elections = real.elections();
    Elections refusing =
        around(
            Elections.class,
            (_, method, args) ->
                method.getName().equals("recordRun") && left.getAndDecrement() > 0
                    ? CompletableFuture.failedFuture(refusal.toException())
                    : method.invoke(elections, args));
    return around(
        Coordinator.class,
        (_, method, args) ->
            method.getName().equals("elections") ? refusing : method.invoke(real, args));
  }

  private static <T> T around(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  @Test
  void reportsARejectedStaleWrite() throws Exception {
    Incumbent replica = replicas.add("a");
    replica.observe(listener());
    StaleTokenException refusal = new StaleTokenException(Failure.staleToken("the table", 3, 4));

    replica.lead(
        "mail",
        _ -> {
          throw new IllegalStateException("not written", refusal);
        });

    assertThat(next()).isEqualTo("stands in mail");
    assertThat(next()).startsWith("started ");
    assertThat(next()).isEqualTo("failed not written");
    assertThat(next()).isEqualTo("refused 3");
  }

  @Test
  void aFaultyListenerCostsNothing() throws Exception {
    Incumbent replica = replicas.add("a");
    replica.observe(
        new LeadershipListener() {
          @Override
          public void started(Leadership leadership) {
            throw new IllegalStateException("no metrics");
          }
        });

    replica.lead("mail", _ -> tell("led"));

    assertThat(next()).isEqualTo("led");
  }

  @Test
  void closingSignalsAllWorkTogetherAndLeavesASuppliedCoordinatorOpen() throws Exception {
    Incumbent owner = replicas.add("a", Duration.ofSeconds(30));
    CountDownLatch allTold = new CountDownLatch(20);
    Incumbent guest = Incumbent.with(owner.coordinator());
    for (int i = 0; i < 20; i++) {
      guest.lead(
          "shard " + i,
          leadership -> {
            tell("led");
            leadership.stopSignal().await();
            allTold.countDown();
            allTold.await();
            tell(leadership.remaining().isZero() ? "late" : "stopped");
          });
    }
    for (int i = 0; i < 20; i++) {
      assertThat(next()).isEqualTo("led");
    }

    guest.close();

    assertThat(told).hasSize(20).containsOnly("stopped");
    told.clear();
    owner.lead("mail", _ -> tell("led"));
    assertThat(next()).isEqualTo("led");
  }

  @Test
  void workCanCloseWhatRunsIt() throws Exception {
    Incumbent owner = replicas.add("a");
    Incumbent guest = Incumbent.with(owner.coordinator());

    Candidacy candidacy =
        guest.lead(
            "mail",
            _ -> {
              guest.close();
              tell("closed under " + CurrentLeadership.find().isPresent());
            });

    assertThat(next()).isEqualTo("closed under true");
    assertThat(candidacy.finished().toCompletableFuture()).succeedsWithin(Duration.ofSeconds(30));
    assertThatThrownBy(() -> guest.lead("mail", _ -> {})).hasMessageContaining("closed");
  }

  @Test
  void handsOverToAnother() throws Exception {
    Incumbent first = replicas.add("a");
    Incumbent second = replicas.add("b");
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    Candidacy candidacy =
        first.lead(
            "mail",
            leadership -> {
              led.complete(leadership);
              leadership.stopSignal().await();
            });
    led.get(30, TimeUnit.SECONDS);
    second.lead("mail", LeadOptions.defaults().candidate("b"), _ -> tell("b led"));
    awaitQueue(first, "mail");

    candidacy.handOver(new CandidateName("b")).toCompletableFuture().get(30, TimeUnit.SECONDS);

    assertThat(next()).isEqualTo("b led");
  }

  @Test
  void handsOverOnlyToAWaitingCandidate() throws Exception {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    Candidacy candidacy =
        replicas
            .add("a")
            .lead(
                "mail",
                leadership -> {
                  led.complete(leadership);
                  leadership.stopSignal().await();
                });
    Leadership leadership = led.get(30, TimeUnit.SECONDS);

    assertThat(candidacy.handOver(new CandidateName("nobody")).toCompletableFuture())
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableThat()
        .withMessageContaining("candidate 'nobody'");
    assertThat(leadership.stopSignal().cause()).isEmpty();
  }

  @Test
  @SuppressWarnings("NullAway") // what a caller without its checks passes
  void refusesNullByName() {
    Incumbent replica = replicas.add("a");

    assertThatThrownBy(() -> replica.lead(null, _ -> {})).hasMessage("election");
    assertThatThrownBy(() -> replica.lead("mail", null)).hasMessage("work");
    assertThatThrownBy(() -> Incumbent.connect((String) null)).hasMessage("uri");
    assertThatThrownBy(() -> new ElectionName(null))
        .hasMessageStartingWith("election name is null");
    assertThatThrownBy(() -> LeadOptions.defaults().fencedBy((Fence) null)).hasMessage("fence");
    assertThatThrownBy(() -> replica.coordinator().campaign(null, null)).hasMessage("config");
  }

  @Test
  void rejectsAJobsNameOnlyForAService() throws InterruptedException {
    Incumbent replica = replicas.add("a");

    assertThatThrownBy(() -> replica.lead("job/cleanup", _ -> {}))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'job/cleanup' is reserved", "Stop all replicas");

    CountDownLatch led = new CountDownLatch(2);
    replica.lead("job/cleanup", LeadOptions.every(Duration.ofDays(1)), _ -> led.countDown());
    replica.lead("job/cleanup/eu", _ -> led.countDown());
    Await.until(led);
  }

  @Test
  void refusesWhatIsWrongByName() {
    Incumbent replica = replicas.add("a");
    Candidacy standing = replica.lead("mail", leadership -> leadership.stopSignal().await());

    assertThatThrownBy(() -> replica.lead("mail", _ -> {}))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("is already campaigning in election 'mail'");
    assertThatThrownBy(() -> replica.lead("", _ -> {}))
        .hasMessageContaining("election name is empty");
    assertThatThrownBy(() -> LeadOptions.every(Duration.ofMillis(3)))
        .hasMessage("period PT0.003S is out of range: expected 1000 ms to 365 days");
    assertThatThrownBy(() -> Incumbent.connect("raft://db"))
        .hasMessageContaining("has no known scheme");
    assertThat(standing.finished().toCompletableFuture()).isNotDone();
  }
}
