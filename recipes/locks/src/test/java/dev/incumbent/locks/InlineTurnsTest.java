package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.InlineTask;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** A lock's own steps may run in a turn of the protocol, but nothing else may follow them there. */
class InlineTurnsTest extends LockFixture {
  private final Incumbent client = connect(LONG);

  /** Whether each step has run in a turn of the protocol, which any thread can take. */
  private final Map<String, Boolean> inTurn = new ConcurrentHashMap<>();

  private void note(String step) {
    boolean isInTurn =
        StackWalker.getInstance()
            .walk(frames -> frames.anyMatch(it -> it.getClassName().endsWith(".SerialLoop")));
    inTurn.merge(step, isInTurn, Boolean::logicalOr);
  }

  /** Like a lock's attempt. */
  private final class Attempt implements InlineTask {
    final CompletableFuture<Leadership> granted = new CompletableFuture<>();
    final CompletableFuture<Boolean> released = new CompletableFuture<>();
    final Candidacy candidacy;
    private final boolean mayRunInline;

    Attempt(boolean mayRunInline, Fence... fences) {
      this.mayRunInline = mayRunInline;
      var config = CampaignConfig.of(new ElectionName("lock"), new CandidateName("a#lock"));
      candidacy =
          client.coordinator().campaign(config.fencedBy(fences).finishAfterLoss().build(), this);
    }

    @Override
    public boolean mayRunInline() {
      return mayRunInline;
    }

    @Override
    public CompletionStage<?> begin(Leadership leadership) {
      note("begin");
      granted.complete(leadership);
      return released;
    }

    @Override
    public void ended(Leadership leadership, EndReason reason) {}

    void release() throws Exception {
      Lineage.detach(Await.answer(granted));
      released.complete(true);
    }
  }

  @Test
  void c2_theUsersCallbacksAndFencesStayOutOfTheTurns() throws Exception {
    Attempt attempt = new Attempt(true, new NotingFence());
    Leadership lock = Await.answer(attempt.granted);
    var _ = attempt.candidacy.finished().thenRun(() -> note("finished"));
    var _ = lock.stopSignal().asStage().thenRun(() -> note("stop"));

    attempt.release();
    Await.until(() -> lock.stopSignal().cause().isPresent() && inTurn.size() == 5);

    inTurn.remove("begin"); // It follows the claim on the same thread, if that is still running.
    assertThat(inTurn).doesNotContainValue(true);
  }

  @Test
  void c2_aLocksBodyAndListenersStayOutOfTheTurns() throws Exception {
    LockListener listener =
        new LockListener() {
          @Override
          public void acquired(String name, Duration waited) {
            note("acquired");
          }

          @Override
          public void released(String name, Duration held, boolean expired) {
            note("released");
          }
        };
    Locks locks = Locks.builder(client, "orders").listener(listener).build();

    for (int i = 0; i < 20; i++) {
      locks.call(
          1,
          LONG,
          lock -> {
            note("body");
            return lock;
          });
    }

    assertThat(inTurn).hasSize(3).doesNotContainValue(true);
  }

  @Test
  void theTaskBeginsInATurnOnlyIfItMay() throws Exception {
    for (boolean mayRunInline : new boolean[] {false, true}) {
      Attempt attempt = new Attempt(mayRunInline);
      attempt.release();
      Await.answer(attempt.candidacy.finished());

      assertThat(inTurn).containsEntry("begin", mayRunInline);
    }
  }

  @Test
  void s5_theReleaseWaitsForACallWithoutBlockingTheCaller() throws Exception {
    Attempt attempt = new Attempt(true);
    Leadership lock = Await.answer(attempt.granted);
    CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    Call<Boolean> call = start(() -> lock.call(() -> entered.complete(true) && proceed.join()));
    Await.answer(entered);

    assertWaitsUntil(attempt, () -> proceed.complete(true));
    assertThat(call.answer()).isTrue();
  }

  @Test
  void c2_theReleaseWaitsForATasksCommitOnAThreadOfItsOwn() throws Exception {
    Attempt attempt = new Attempt(true);
    var tasks = ((FencedLeadership) Await.answer(attempt.granted)).tasks();
    Thread caller = Thread.currentThread();
    boolean _ =
        tasks.beginCommit(
            "commit",
            () -> {
              assertThat(Thread.currentThread()).isNotEqualTo(caller);
              note("a framework's condition");
              return false;
            });

    assertWaitsUntil(
        attempt,
        () -> {
          Await.until(() -> inTurn.containsKey("a framework's condition"));
          tasks.endCommit("commit");
        });
    assertThat(inTurn).containsEntry("a framework's condition", false);
  }

  private void assertWaitsUntil(Attempt attempt, Runnable end) throws Exception {
    attempt.release();
    assertThat(view(new ElectionName("lock")).holder()).isPresent();
    end.run();
    assertThat(Await.answer(attempt.candidacy.finished())).contains(EndReason.RESIGNED);
  }

  private final class NotingFence implements Fence {
    @Override
    public String name() {
      return "noting";
    }

    @Override
    public void claim(Claim claim) {
      note("claim");
    }

    @Override
    public void release(GrantId grant) {
      note("release");
    }
  }
}
