package dev.incumbent.testing;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The tests that the etcd and ZooKeeper fences share, beyond the fence kit: a record that is
 * deleted and created again, moves, interruption, and fencing an election that another store holds.
 *
 * <p>They need the JDBC coordinator and the SQLite driver on the class path.
 */
public abstract class CompareAndSetFenceChecks {
  /** Returns the scope of the current test, whose fence is created and unclaimed. */
  protected abstract ProxiedFenceScope scope();

  private ManagedFence fence() {
    return scope().fence();
  }

  @Test
  public final void rejectsTheOldLeaderAfterTheFenceIsCreatedAgain() throws Exception {
    fence().claim(TestClaims.of(1));
    scope().write(TestClaims.of(1), "in time");
    scope().deleteFence();
    assertThat(fence().findState()).isEmpty();
    assertThat(fence().create(SPACE)).isTrue();
    assertThatThrownBy(() -> scope().write(TestClaims.of(1), "unclaimed"))
        .isInstanceOf(LeadershipLostException.class);

    fence().claim(TestClaims.of(2)); // The record's version is now the one that token 1 had.

    assertThatThrownBy(() -> scope().write(TestClaims.of(1), "late"))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scope().effects()).containsExactly("in time");
  }

  @Test
  public final void aPausedClaimDoesNotLowerAFenceThatWasCreatedAgain() throws Exception {
    fence().claim(TestClaims.of(1));
    AtomicInteger steps = new AtomicInteger();
    Claim paused =
        TestClaims.observed(
            TestClaims.of(2),
            () -> {
              if (steps.incrementAndGet() == 2) {
                Await.until(() -> {
                  scope().deleteFence();
                  fence().create(SPACE);
                  fence().claim(TestClaims.of(3));
                  return true;
                });
              }
            });
    assertThatThrownBy(() -> fence().claim(paused)).isInstanceOf(StaleTokenException.class);
    scope().write(TestClaims.of(3), "current");
  }

  @Test
  public final void createsShowsAndMoves() throws Exception {
    TokenSpace other = new TokenSpace("cluster 2", new ElectionName("Zoë/orders: 100%"));
    Duration minute = Duration.ofMinutes(1);
    assertThat(fence().create(SPACE)).isFalse();
    assertThatThrownBy(() -> fence().create(other)).isInstanceOf(RejectedException.class);
    fence().claim(TestClaims.of(5));
    assertThatThrownBy(() -> fence().move(other, OptionalLong.of(5), minute))
        .isInstanceOf(RejectedException.class);

    assertThat(fence().move(other, OptionalLong.empty(), minute)).isEqualTo(6);

    assertThat(fence().move(other, OptionalLong.of(6), minute)).isEqualTo(6);
    assertThat(fence().findState().orElseThrow().isMovedTo(other, 6)).isTrue();
    assertThatThrownBy(() -> scope().write(TestClaims.of(5), "late"))
        .isInstanceOf(RejectedException.class);
    Claim next = new Claim(other, new FencingToken(7), new GrantId(2, 7), () -> minute);
    fence().claim(next);
    scope().write(next, "moved");
    assertThat(scope().effects()).containsExactly("moved");
  }

  @Test
  public final void anInterruptedClaimThrowsInterruptedException() {
    scope().proxy.fallSilent();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> fence().claim(TestClaims.of(1)))
        .isInstanceOf(InterruptedException.class);
    scope().proxy.mend();
  }

  @Test
  public final void fencesAnElectionThatSqliteHolds(@TempDir Path directory) throws Exception {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    ClientConfig config = ClientConfig.of("test").withTtl(Duration.ofSeconds(30));
    try (Coordinator unfenced = Coordinators.connect(uri, config)) {
      scope().deleteFence();
      fence().create(Await.answer(TestClaims.lead(unfenced, "setup")).space());
    }
    Leadership first;
    try (Coordinator coordinator = Coordinators.connect(uri, config)) {
      first = Await.answer(TestClaims.lead(coordinator, "a", fence()));
      scope().write(first, "first");
    }
    try (Coordinator coordinator = Coordinators.connect(uri, config)) {
      scope().write(Await.answer(TestClaims.lead(coordinator, "b", fence())), "second");
    }
    assertThatThrownBy(() -> scope().write(first, "ended"))
        .isInstanceOf(LeadershipLostException.class);
    Claim unaware =
        new Claim(first.space(), first.token(), first.grant(), () -> Duration.ofMinutes(1));
    assertThatThrownBy(() -> scope().write(unaware, "late"))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scope().effects()).containsExactlyInAnyOrder("first", "second");
  }

  @Test
  public final void givesUpALeadershipWhoseClaimTheStoreHasLost(@TempDir Path directory)
      throws Exception {
    String uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    ClientConfig config = ClientConfig.of("test").withTtl(Duration.ofSeconds(30));
    try (Coordinator unfenced = Coordinators.connect(uri, config)) {
      scope().deleteFence();
      fence().create(Await.answer(TestClaims.lead(unfenced, "setup")).space());
    }
    try (Coordinator coordinator = Coordinators.connect(uri, config)) {
      Leadership leadership = Await.answer(TestClaims.lead(coordinator, "a", fence()));
      scope().deleteFence();
      fence().create(leadership.space());

      assertThatThrownBy(() -> scope().write(leadership, "lost"))
          .isInstanceOf(LeadershipLostException.class);

      assertThat(leadership.stopSignal().await(Duration.ofSeconds(20))).isTrue();
      Await.until(
          "the next claim",
          () -> fence().findState().orElseThrow().token() > leadership.token().value());
      assertThat(scope().effects()).isEmpty();
    }
  }
}
