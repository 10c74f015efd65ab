package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What is true while the synchronous standby is away. PostgreSQL answers a commit whose wait for it
 * was cancelled like any other, and shows what a restart let through to everybody.
 */
@Tag("postgresql")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PostgresStandbyTest {
  private PostgresPair pair;

  @BeforeAll
  void start() throws Exception {
    pair = new PostgresPair();
  }

  @AfterAll
  void stop() throws Exception {
    if (pair != null) {
      pair.stop();
    }
  }

  @BeforeEach
  void bringStandbyBack() throws Exception {
    pair.bringStandbyBack();
  }

  @Test
  void aTaskNeedsOnlyALeaseOnTheStandby() throws Exception {
    FencedScene scene = FencedScene.created(pair);
    scene.claim(5);
    TestLeadership work = scene.leadership(5);
    try (Connection connection = scene.dataSource().fenced(pair.standby().getConnection(), null)) {
      FencedScene.inTask(work, () -> TaskContract.execute(connection, "SELECT 1"));
      connection.setAutoCommit(false);
      FencedScene.inTask(work, () -> TaskContract.execute(connection, "SELECT 1"));
      connection.commit();
      work.giveUp("expired");

      assertThatThrownBy(
              () -> FencedScene.inTask(work, () -> TaskContract.execute(connection, "SELECT 1")))
          .isInstanceOf(LeadershipLostException.class);
    }
  }

  @Test
  void passesOverTheStandbyIfTheUrlOnlyPrefersThePrimary() throws Exception {
    String url = pair.urlOfBoth() + "?targetServerType=preferPrimary";
    try (Connection connection = new DriverDataSource(url, "postgres", "").getConnection()) {
      assertThat(UnnamedStatements.isTrue(connection, "SELECT pg_is_in_recovery()")).isFalse();
    }
  }

  @Test
  void s3_aClaimWhoseWaitWasCancelledSucceedsOnceTheStandbyHasIt() throws Exception {
    Scene scene = Scene.claimed(pair, 5);
    pair.cutStandbyOff();
    CompletableFuture<Void> claim = claiming(scene, Scene.claim(6));
    Await.until("it waits", () -> pair.cancelWaits() > 0);
    Await.until("everybody sees its row", () -> scene.fenceToken() == 6);
    Await.until("it waits again", () -> claim.isDone() || pair.isAnybodyWaiting());
    assertThat(claim).isNotDone();
    pair.bringStandbyBack();
    claim.join();
    assertThat(pair.onStandby(scene.scope()).token()).isEqualTo(6);
  }

  @Test
  void s3_aRestartOfThePrimaryDoesNotConfirmAClaim() throws Exception {
    Scene scene = Scene.claimed(pair, 5);
    pair.cutStandbyOff();
    CompletableFuture<Void> claim = claiming(scene, Scene.claim(6));
    Await.until("it waits", pair::isAnybodyWaiting);
    pair.restartPrimary();
    Await.until("it waits again", () -> claim.isDone() || pair.isAnybodyWaiting());
    assertThat(claim).isNotDone();
    assertThat(scene.fenceToken()).isEqualTo(6);
    pair.bringStandbyBack();
    claim.join();
    assertThat(pair.onStandby(scene.scope()).token()).isEqualTo(6);
  }

  @Test
  void s3_claimThatRunsOutOfTimeIsUnknown() throws Exception {
    Scene scene = Scene.claimed(pair, 5);
    pair.cutStandbyOff();
    Duration lease = Duration.ofSeconds(1);
    Claim claim = new Claim(Scene.SPACE, new FencingToken(6), Scene.grant(6), () -> lease);
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> scene.fence().claim(claim))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("standby");
    }
    Await.until("none of them waits", () -> !pair.isAnybodyWaiting());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsAnUnknownOutcomeForATransactionThatTheStandbyMayLack(boolean isWrapped)
      throws Exception {
    Scene scene = Scene.claimed(pair, 5);
    JdbcFence fence =
        isWrapped
            ? JdbcFence.of(DataSourceAround.unknown(pair.dataSource()), scene.scope(), "ledger")
            : scene.fence();
    pair.cutStandbyOff();
    CompletableFuture<Void> write =
        CompletableFuture.runAsync(() -> Writes.writeOrThrow(fence, scene, Scene.writer(5)));
    Await.until("it waits", () -> pair.cancelWaits() > 0);
    assertThatThrownBy(write::join)
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("standby");
  }

  @Test
  void reportsAnUnknownOutcomeForAScopeThatTheStandbyMayLack() throws Exception {
    Scene scene = Scene.bare(pair);
    pair.cutStandbyOff();
    for (int i = 0; i < 2; i++) {
      CompletableFuture<Void> creation = CompletableFuture.runAsync(() -> create(scene));
      Await.until("its waits are cancelled", () -> pair.cancelWaits() == 0 && creation.isDone());
      assertThatThrownBy(creation::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }
    pair.bringStandbyBack();
    assertThat(scene.fence().createScope(Scene.SPACE)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "synchronous_commit=on",
        "synchronous_commit=off",
        "synchronous_commit=off&autosave=always&cleanupSavepoints=true",
        "client_min_messages=error&preferQueryMode=simple",
        "default_transaction_isolation=serializable&defaultRowFetchSize=1"
      })
  void l11_confirmsNothingWithoutTheStandbyAndLeavesNoSessionWaiting(String settings)
      throws Exception {
    Scene scene = Scene.claimed(pair, 5);
    JdbcFence fence = fenceWith(scene, settings);
    assertThat(fence.confirms(Scene.claim(5))).isTrue();
    pair.cutStandbyOff();
    Duration lease = Duration.ofSeconds(2);
    Claim claim = new Claim(Scene.SPACE, new FencingToken(5), Scene.grant(5), () -> lease);

    assertThatThrownBy(() -> fence.confirms(claim)).isInstanceOf(SQLException.class);

    Await.until("its wait is cancelled", () -> !pair.isAnybodyWaiting());
    pair.bringStandbyBack();
    assertThat(fence.confirms(Scene.claim(5))).isTrue();
  }

  @Test
  void l11_takesNoAnswerFromAReadOnlyPrimary() throws Exception {
    JdbcFence fence = fenceWith(Scene.claimed(pair, 5), "default_transaction_read_only=on");

    assertThatThrownBy(() -> fence.confirms(Scene.claim(5))).hasMessageContaining("read-only");
    assertThatThrownBy(() -> fence.confirms(Scene.claim(6))).hasMessageContaining("read-only");
  }

  private JdbcFence fenceWith(Scene scene, String setting) {
    String url = pair.address().url() + "?options=--" + setting;
    return JdbcFence.of(
        new Database.Address(url, "postgres", "").dataSource(), scene.scope(), "ledger");
  }

  @Test
  void neitherAStartNorAConfirmationWritesALogicalMessage() throws Exception {
    Scene scene = Scene.claimed(pair, 5);
    pair.run("CREATE SCHEMA fresh");
    pair.run("SELECT pg_create_logical_replication_slot('capture', 'test_decoding')");
    FencedDataSource fenced = FencedDataSource.builder(pair.dataSource()).schema("fresh").build();

    for (int start = 0; start < 2; start++) {
      fenced.create();
      fenced.fence().rehearse();
    }
    assertThat(scene.fence().confirms(Scene.claim(5))).isTrue();

    try (Connection connection = pair.dataSource().getConnection()) {
      String changes = "SELECT data FROM pg_logical_slot_get_changes('capture', NULL, NULL)";
      assertThat(UnnamedStatements.column(connection, changes))
          .anyMatch(it -> it.startsWith("table fresh.incumbent_fence: INSERT"))
          .noneMatch(it -> it.startsWith("message"));
    } finally {
      pair.run("SELECT pg_drop_replication_slot('capture')");
    }
  }

  /** Only the first can lock a row. In each case, nothing but the confirmation writes. */
  @ParameterizedTest
  @ValueSource(strings = {"ordinary", "without_row", "without_privilege", "locked_row"})
  void aSetUpWaitsForTheStandby(String name) throws Exception {
    pair.run("CREATE ROLE %1$s LOGIN; CREATE SCHEMA AUTHORIZATION %1$s".formatted(name));
    DataSource user = new Database.Address(pair.address().url(), name, "").dataSource();
    FencedDataSource.of(user).create();
    try (Connection other = user.getConnection()) {
      other.setAutoCommit(!name.equals("locked_row"));
      UnnamedStatements.execute(
          other,
          switch (name) {
            case "without_row" -> "DELETE FROM incumbent_fence";
            case "without_privilege" -> "REVOKE UPDATE ON incumbent_fence FROM " + name;
            default -> "SELECT FROM incumbent_fence FOR UPDATE";
          });
      JdbcFence fence = JdbcFence.of(user, "scope", "ledger");
      pair.cutStandbyOff();

      FutureTask<Void> cancelled = creating(fence);
      Await.until("it waits", () -> cancelled.isDone() || pair.cancelWaits() > 0);
      assertThatThrownBy(cancelled::get).hasCauseInstanceOf(OutcomeUnknownException.class);

      FutureTask<Void> confirmed = creating(fence);
      Await.until("it waits again", pair::isAnybodyWaiting);
      assertThat(confirmed).isNotDone();
      pair.bringStandbyBack();
      confirmed.get();
    }
  }

  private static FutureTask<Void> creating(JdbcFence fence) {
    FutureTask<Void> creation =
        new FutureTask<>(() -> {
          fence.create();
          return null;
        });
    new Thread(creation).start();
    return creation;
  }

  private static void create(Scene scene) {
    try {
      scene.fence().createScope(Scene.SPACE);
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  private static CompletableFuture<Void> claiming(Scene scene, Claim claim) {
    return CompletableFuture.runAsync(() -> {
      try {
        scene.fence().claim(claim);
      } catch (InterruptedException e) {
        throw new CompletionException(e);
      }
    });
  }
}
