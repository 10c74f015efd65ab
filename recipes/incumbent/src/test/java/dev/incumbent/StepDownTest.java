package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A hand-over that names no successor. */
@Timeout(60)
final class StepDownTest {
  private static final ElectionName MAIL = new ElectionName("mail");
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final LeaderTask UNTIL_STOPPED = leadership -> leadership.stopSignal().await();

  private final Replicas replicas = new Replicas();
  private final Incumbent operator = replicas.add("operator", TTL);

  @AfterEach
  void close() {
    replicas.close();
  }

  @Test
  void handsOverToTheFirstWaiterWhenTheWorkHasReturnedAndRejoins() throws Exception {
    CountDownLatch drained = new CountDownLatch(1);
    LeaderTask slow =
        leadership -> {
          leadership.stopSignal().await();
          drained.await();
        };
    Candidacy first = join("a", 9, slow);
    Leadership held = awaitLeadership(first);
    join("b", 0, UNTIL_STOPPED);
    Candidacy preferred = join("c", 1, UNTIL_STOPPED);

    CompletableFuture<Void> steppedDown = first.stepDown().toCompletableFuture();

    Await.until(() -> held.stopSignal().cause().isPresent());
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.HANDOVER);
    assertFails(first.stepDown(), FailureCode.LEADERSHIP_LOST);
    assertThat(steppedDown).isNotDone();
    drained.countDown();
    Await.answer(steppedDown);
    awaitLeadership(preferred);
    assertThat(view().history().getFirst().reason()).isEqualTo(EndReason.HANDED_OVER);

    awaitCandidate("a");
    Await.answer(preferred.stepDown());
    assertThat(awaitLeadership(first).token()).isGreaterThan(held.token());
  }

  @Test
  void keepsLeadingWithoutASuccessor() throws Exception {
    Candidacy only = join("a", 0, UNTIL_STOPPED);
    Leadership held = awaitLeadership(only);

    assertFails(only.stepDown(), FailureCode.NOT_FOUND);
    join("last resort", -CampaignConfig.MAX_PRIORITY, UNTIL_STOPPED);
    assertFails(only.stepDown(), FailureCode.NOT_FOUND);
    join("b", 0, UNTIL_STOPPED);
    Await.answer(operator.coordinator().elections().operate(MAIL, new OperatorAct.Pause()));
    assertFails(only.stepDown(), FailureCode.NOT_FOUND);

    assertThat(held.stopSignal().cause()).isEmpty();
  }

  @Test
  void failsOnAStandbyAndAfterClose() throws Exception {
    Leadership held = awaitLeadership(join("a", 0, UNTIL_STOPPED));
    Candidacy standby = join("b", 0, UNTIL_STOPPED);

    assertFails(standby.stepDown(), FailureCode.LEADERSHIP_LOST);
    standby.close();
    Await.answer(standby.finished());
    assertFails(standby.stepDown(), FailureCode.UNAVAILABLE);

    assertThat(held.stopSignal().cause()).isEmpty();
  }

  @Test
  void theWorkCanStepDown() throws Exception {
    CompletableFuture<Candidacy> own = new CompletableFuture<>();
    Candidacy first =
        join(
            "a",
            0,
            leadership -> {
              var _ = own.get().stepDown();
              leadership.stopSignal().await();
            });
    awaitLeadership(first);
    Candidacy next = join("b", 0, UNTIL_STOPPED);

    own.complete(first);

    awaitLeadership(next);
  }

  @Test
  @Tag("client")
  void failsAndKeepsLeadingWhileTheCoordinatorIsUnreachable() throws Exception {
    InMemoryLeaseStore store = new InMemoryLeaseStore(replicas.records(), true);
    ClientConfig config = ClientConfig.of("a").withTtl(TTL);
    Candidacy first = replicas.add(config, store).lead(MAIL.value(), UNTIL_STOPPED);
    Leadership held = awaitLeadership(first);
    join("b", 0, UNTIL_STOPPED);

    store.cut();
    Throwable failure = catchThrowable(first.stepDown().toCompletableFuture()::join);
    store.mend();

    assertThat(failure).hasCauseInstanceOf(UnavailableException.class);
    assertThat(held.stopSignal().cause()).isEmpty();
  }

  private Candidacy join(String name, int priority, LeaderTask work) {
    LeadOptions options = LeadOptions.defaults().candidate(name).priority(priority);
    Candidacy candidacy = replicas.add(name, TTL).lead(MAIL.value(), options, work);
    Await.until(() -> candidacy.findLeadership().isPresent() || isWaiting(name));
    return candidacy;
  }

  private void awaitCandidate(String name) {
    Await.until(() -> isWaiting(name));
  }

  private boolean isWaiting(String name) throws Exception {
    var read = Await.answer(operator.coordinator().elections().find(MAIL, Freshness.LINEARIZABLE));
    return read.value().stream()
        .flatMap(it -> it.view().queue().stream())
        .anyMatch(it -> it.candidate().value().equals(name));
  }

  private ElectionView view() throws Exception {
    var read = Await.answer(operator.coordinator().elections().find(MAIL, Freshness.LINEARIZABLE));
    return read.value().orElseThrow().view();
  }

  private static Leadership awaitLeadership(Candidacy candidacy) {
    Await.until(() -> candidacy.findLeadership().isPresent());
    return candidacy.findLeadership().orElseThrow();
  }

  private static void assertFails(CompletionStage<Void> stage, FailureCode code) {
    assertThatThrownBy(stage.toCompletableFuture()::join)
        .cause()
        .isInstanceOfSatisfying(
            IncumbentException.class, it -> assertThat(it.code()).as("%s", it).isEqualTo(code));
  }
}
