package dev.incumbent.fence.mongodb;

import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.inc;
import static dev.incumbent.fence.mongodb.FenceDocuments.COLLECTION;
import static dev.incumbent.fence.mongodb.MongoScope.EFFECTS;
import static dev.incumbent.fence.mongodb.MongoScope.SCOPE;
import static dev.incumbent.fence.mongodb.MongoScope.SPACE;
import static dev.incumbent.fence.mongodb.MongoScope.claim;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoException;
import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.MongoOperationTimeoutException;
import com.mongodb.client.ClientSession;
import dev.incumbent.coordinators.mongodb.MongoServer;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the kit does not cover: concurrency, retries, misuse and administration. */
@Tag("mongodb")
class MongoFenceTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private MongoScope scope;

  @BeforeEach
  void open() throws Exception {
    scope = MongoScope.create();
    scope.fence.claim(claim(1));
  }

  @AfterEach
  void close() {
    scope.close();
  }

  private long slots() {
    return scope.collection(COLLECTION).countDocuments() - 1;
  }

  @Test
  void allowsManyConcurrentTransactionsOfOneLeaderAndReusesTheirSlots() throws Exception {
    List<Step> open = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      open.add(scope.beginWrite(claim(1), "write " + i));
    }
    for (Step commit : open) {
      commit.run();
    }
    scope.write(claim(1), "one more");
    assertThat(scope.effects()).hasSize(17);
    assertThat(slots()).isEqualTo(16);

    scope.fence.claim(claim(2));
    assertThatThrownBy(() -> scope.write(claim(1), "late")).isInstanceOf(StaleTokenException.class);
    assertThat(slots()).isZero();
  }

  @Test
  void aClaimAbortsNoTransactionOfAnotherScopeOrOfItsOwnGrant() throws Exception {
    MongoFence other = MongoFence.of(scope.client, scope.database, SCOPE + "2");
    other.create(SPACE);
    AtomicInteger runs = new AtomicInteger();
    scope.transaction(
        claim(1),
        _ -> {
          runs.incrementAndGet();
          try {
            other.claim(claim(9));
            scope.fence.claim(claim(1));
          } catch (InterruptedException e) {
            throw new AssertionError(e);
          }
        });
    assertThat(runs).hasValue(1);
  }

  @Test
  void runsTheWorkAgainAfterAWriteConflict() {
    scope.collection(EFFECTS).insertOne(new Document("_id", 1).append("n", 0));
    AtomicInteger runs = new AtomicInteger();
    scope.transaction(
        claim(1),
        session -> {
          if (runs.incrementAndGet() == 1) {
            scope.collection(EFFECTS).updateOne(eq("_id", 1), inc("n", 1));
          }
          scope.collection(EFFECTS).updateOne(session, eq("_id", 1), inc("n", 10));
        });
    assertThat(runs.get()).isGreaterThan(1);
    assertThat(scope.collection(EFFECTS).find().first()).containsEntry("n", 11);
  }

  /** Spring Data translates every exception of the driver in this way. */
  private static Consumer<ClientSession> wrapping(Consumer<ClientSession> work) {
    return session -> {
      try {
        work.accept(session);
      } catch (MongoException e) {
        throw new IllegalStateException("translated", e);
      }
    };
  }

  @Test
  void runsTheWorkAgainAfterAWrappedWriteConflict() {
    scope.collection(EFFECTS).insertOne(new Document("_id", 1).append("n", 0));
    AtomicInteger runs = new AtomicInteger();
    scope.transaction(
        claim(1),
        wrapping(session -> {
          if (runs.incrementAndGet() == 1) {
            scope.collection(EFFECTS).updateOne(eq("_id", 1), inc("n", 1));
          }
          scope.collection(EFFECTS).updateOne(session, eq("_id", 1), inc("n", 10));
        }));
    assertThat(scope.collection(EFFECTS).find().first()).containsEntry("n", 11);
  }

  @Test
  void reportsAStaleTokenForTheWrappedErrorOfAnAbortedTransaction() {
    Consumer<ClientSession> overtaken =
        session -> {
          assertThatCode(() -> scope.fence.claim(claim(2))).doesNotThrowAnyException();
          scope.insert(session, "late");
        };
    assertThatThrownBy(() -> scope.transaction(claim(1), wrapping(overtaken)))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  void doesNotRepeatWorkThatCommitsAndThenFails() {
    MongoException conflict = new MongoException("conflict");
    conflict.addLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL);
    Consumer<ClientSession> committing =
        session -> {
          scope.insert(session, "paid");
          session.commitTransaction();
          throw conflict;
        };
    assertThatThrownBy(() -> scope.transaction(claim(1), committing))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasCause(conflict);
    assertThat(scope.count("paid")).isOne();
  }

  @Test
  void stopsRetryingAlthoughTheLeaseIsRenewed() {
    Consumer<ClientSession> conflicting =
        _ -> {
          MongoException conflict = new MongoException("conflict");
          conflict.addLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL);
          throw conflict;
        };
    assertThatThrownBy(() -> scope.transaction(claim(1), conflicting)).hasMessage("conflict");
  }

  @Test
  void rollsBackWhenTheWorkThrowsOrTheLeaseEnds() {
    Consumer<ClientSession> failing =
        session -> {
          scope.insert(session, "failed");
          throw new IllegalStateException("mine");
        };
    assertThatThrownBy(() -> scope.transaction(claim(1), failing)).hasMessage("mine");

    AtomicReference<Duration> left = new AtomicReference<>(MINUTE);
    Claim ending = new Claim(SPACE, claim(1).token(), claim(1).grant(), left::get);
    Consumer<ClientSession> slow =
        session -> {
          scope.insert(session, "expired");
          left.set(Duration.ZERO);
        };
    assertThatThrownBy(() -> scope.transaction(ending, slow))
        .isInstanceOf(LeadershipLostException.class);
    assertThat(scope.effects()).isEmpty();
  }

  @Test
  void aNestedCallJoinsTheTransaction() {
    MongoFence same = scope.open();
    Consumer<ClientSession> nesting =
        outer -> {
          assertThat(same.isInTransaction()).isTrue();
          ClientSession inner = same.transaction(WriterIdentity.of(claim(1)), it -> it);
          assertThat(inner).isSameAs(outer);
          scope.write(claim(1), "nested");
        };
    Consumer<ClientSession> failing =
        _ -> {
          throw new IllegalStateException("mine");
        };
    assertThatThrownBy(() -> scope.transaction(claim(1), nesting.andThen(failing)))
        .hasMessage("mine");
    Consumer<ClientSession> swallowing =
        _ -> assertThatThrownBy(() -> scope.transaction(claim(1), nesting.andThen(failing)));
    assertThatThrownBy(() -> scope.transaction(claim(1), swallowing))
        .hasMessageContaining("a nested one failed")
        .hasRootCauseMessage("mine");
    assertThat(scope.effects()).isEmpty();

    scope.transaction(claim(1), nesting);
    assertThat(scope.effects()).containsExactly("nested");
    assertThat(same.isInTransaction()).isFalse();
  }

  @Test
  void rejectsANestedCallOfAnotherFenceOrGrantOnlyOnTheSameClient() throws Exception {
    MongoFence other = MongoFence.of(scope.client, scope.database, SCOPE + "2");
    WriterIdentity writer = WriterIdentity.of(claim(1));
    assertThatThrownBy(() -> scope.transaction(claim(1), _ -> other.transaction(writer, _ -> 1)))
        .hasMessageContaining("inside one of another fence or leadership");
    assertThatThrownBy(() -> scope.transaction(claim(1), _ -> scope.write(claim(2), "x")))
        .hasMessageContaining("inside one of another fence or leadership");
    try (MongoScope second = MongoScope.create()) {
      second.fence.claim(claim(1));
      scope.transaction(claim(1), _ -> second.write(claim(1), "elsewhere"));
      assertThat(second.effects()).containsExactly("elsewhere");
    }
  }

  @Test
  void appliesTheApplicationsTimeLimits() throws Exception {
    scope.collection(EFFECTS).insertOne(new Document());
    Document slow = new Document("$where", "sleep(20000) || true");
    assertThatThrownBy(() ->
            scope.transaction(
                claim(1),
                it -> scope.collection(EFFECTS).find(it, slow).maxTime(1, SECONDS).first()))
        .isInstanceOf(MongoExecutionTimeoutException.class);
    String url = MongoServer.shared().url() + "&timeoutMS=5000";
    try (MongoScope limited = new MongoScope(url, scope.database)) {
      assertThatThrownBy(() ->
              limited.transaction(
                  claim(1), it -> limited.collection(EFFECTS).find(it, slow).first()))
          .isInstanceOf(MongoOperationTimeoutException.class);
    }
  }

  @Test
  void reportsWorkThatEndsTheTransactionItself() {
    Consumer<ClientSession> restarting =
        session -> {
          session.commitTransaction();
          session.startTransaction();
          scope.insert(session, "unchecked");
        };
    for (Consumer<ClientSession> misuse :
        List.of(restarting, ClientSession::commitTransaction, ClientSession::close)) {
      assertThatThrownBy(() -> scope.transaction(claim(1), misuse))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("the work ended the transaction itself");
    }
    scope.write(claim(1), "afterwards");
    assertThat(scope.effects()).containsExactly("afterwards");
  }

  @Test
  void s3_creatingALostFenceAbortsItsFormerWriters() throws Exception {
    scope.fence.claim(claim(7));
    Step paused = scope.beginWrite(claim(7), "late");
    scope.collection(COLLECTION).deleteOne(eq("_id", SCOPE));
    assertThat(scope.fence.create(SPACE)).isTrue();
    scope.fence.claim(claim(1));
    assertThatThrownBy(paused::run).isInstanceOf(LeadershipLostException.class);
    assertThat(scope.effects()).isEmpty();
  }

  @Test
  void s1_movesByUriAndAbortsThePausedWriter() throws Exception {
    MongoServer server = MongoServer.shared();
    String url = server.url(server.port(), scope.database);
    FenceSettings settings = new FenceSettings(Map.of("scope", SCOPE), Map.of(), MINUTE);
    TokenSpace to = new TokenSpace("cluster-2", SPACE.election());
    Step paused = scope.beginWrite(claim(1), "late");
    try (ManagedFence fence = Fences.open(url, settings)) {
      assertThat(fence.name()).isEqualTo(scope.fence.name());
      assertThat(fence.create(SPACE)).isFalse();
      assertThatThrownBy(() -> fence.create(to)).isInstanceOf(RejectedException.class);
      assertThat(fence.findState().orElseThrow().claimedAt()).isPresent();
      assertThatThrownBy(() -> fence.move(to, OptionalLong.of(1), MINUTE))
          .isInstanceOf(RejectedException.class);

      assertThat(fence.move(to, OptionalLong.empty(), MINUTE)).isEqualTo(2);
      assertThat(fence.move(to, OptionalLong.of(2), MINUTE)).isEqualTo(2);
      assertThat(fence.findState().orElseThrow().isMovedTo(to, 2)).isTrue();
    }
    assertThatThrownBy(paused::run).isInstanceOf(RejectedException.class);
    assertThat(scope.effects()).isEmpty();
    assertThatThrownBy(() -> Fences.open(url, FenceSettings.of(Map.of())))
        .hasMessageContaining("has no scope");
  }
}
