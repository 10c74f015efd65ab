package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.internal.EndLog;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** What a replica logs when its leadership ends. */
@Isolated
final class LossLoggingTest {
  private final Logger losses = Logger.getLogger("dev.incumbent.losses");
  private final Logger general = Logger.getLogger(Incumbent.class.getName());
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final Replicas replicas = new Replicas();
  private final Incumbent replica = replicas.add("a", Duration.ofMinutes(1));

  @BeforeEach
  void capture() {
    losses.setFilter(it -> lines.add(it.getLevel() + " " + it.getMessage()));
    general.setFilter(losses.getFilter());
  }

  @AfterEach
  void close() {
    replicas.close();
    losses.setFilter(null);
    general.setFilter(null);
  }

  @Test
  void warnsOnceOfAnUncleanEnd() throws Exception {
    lead("mail", this::revoke);

    assertThat(lines)
        .containsExactly("WARNING Stopped leading election 'mail' as a with token 1: revoked");
  }

  @Test
  void warnsALiveLeaderThatWasConfirmedDead() throws Exception {
    var elections = replica.coordinator().elections();
    lead(
        "mail",
        it -> elections.operate(it.election(), new OperatorAct.ConfirmDead(it.token())).join());

    assertThat(lines).singleElement().asString().endsWith("token 1: confirmed dead");
  }

  @Test
  void warnsOfAMembersSlotButNotOfEachShard() throws Exception {
    lead("orders/shard/511", this::revoke);
    lead("orders/member/0", this::revoke);

    assertThat(lines).hasSize(2);
    assertThat(lines.get(0)).startsWith("INFO Stopped leading election 'orders/shard/511'");
    assertThat(lines.get(1)).startsWith("WARNING Stopped leading election 'orders/member/0'");
  }

  @Test
  void logsNoCleanEnd() throws Exception {
    lead("mail", _ -> replica.close());

    assertThat(lines).isEmpty();
  }

  @Test
  void leavesTheLineToAListenerThatLogsEveryEnd() throws Exception {
    class OwnLog implements LeadershipListener, EndLog {}
    var _ = replica.observe(new OwnLog());

    lead("mail", this::revoke);

    assertThat(lines).isEmpty();
  }

  @Test
  void namesTheStopCallbackIfTheWorkReturnsBecauseOfIt() throws Exception {
    AtomicInteger wakeups = new AtomicInteger();
    Candidacy candidacy =
        replica.lead(
            "mail",
            leadership -> {
              if (wakeups.get() == 0) {
                var _ = leadership.stopSignal().asStage().thenRun(wakeups::incrementAndGet);
                throw new IllegalStateException("planted");
              }
            });

    Await.answer(candidacy.finished());

    assertThat(lines).last().asString().contains("has left the election", "StopSignal.asStage()");
  }

  private void revoke(Leadership leadership) {
    replica.coordinator().elections().revoke(leadership.election(), leadership.token()).join();
  }

  /** Returns once the end of the first leadership has been reported. */
  private void lead(String election, Consumer<Leadership> end) throws Exception {
    CompletableFuture<Leadership> started = new CompletableFuture<>();
    CompletableFuture<EndReason> ended = new CompletableFuture<>();
    var _ =
        replica.observe(
            new LeadershipListener() {
              @Override
              public void ended(Leadership leadership, EndReason reason) {
                ended.complete(reason);
              }
            });
    replica.lead(
        election,
        LeadOptions.defaults().candidate("a"),
        leadership -> {
          started.complete(leadership);
          leadership.stopSignal().await();
        });
    end.accept(Await.answer(started));
    Await.answer(ended);
  }
}
