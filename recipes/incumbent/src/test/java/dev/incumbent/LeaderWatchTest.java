package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.LeaderWatch.Leader;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionEvent.Kind;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Observation;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.session.SessionId;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LeaderWatchTest {
  private static final ElectionName MAIL = new ElectionName("mail");
  private static final Duration TTL = Duration.ofMinutes(1);

  private final Replicas replicas = new Replicas();
  private final InMemoryLeaseStore connection = new InMemoryLeaseStore(replicas.records(), false);
  private final Incumbent router = replicas.add(ClientConfig.of("router"), connection);
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    replicas.close();
  }

  @Test
  void followsAnElectionFromBeforeItsFirstCandidateUntilAfterItsRemoval() throws Exception {
    LeaderWatch watch = router.watchLeader("mail", it -> calls.add(text(it)));
    assertThat(calls.take()).isEqualTo("none");

    Candidacy first = join("a");
    assertThat(calls.take()).isEqualTo("a 1 http://a");
    Await.answer(first.updateMetadata(Bytes.utf8("http://moved")));
    assertThat(calls.take()).isEqualTo("a 1 http://moved");
    first.close();
    assertThat(calls.take()).isEqualTo("none");
    Await.answer(router.coordinator().elections().remove(MAIL));

    join("b");
    assertThat(calls.take()).isEqualTo("b 2 http://b");
    assertThat(text(watch.findLeader())).isEqualTo("b 2 http://b");
  }

  @Test
  void keepsTheLastLeaderDuringAnOutageAndThenCatchesUp() throws Exception {
    Candidacy first = join("a");
    LeaderWatch watch = router.watchLeader("mail");
    await(watch, "a 1 http://a");

    connection.cut();
    first.close();
    Candidacy next = join("b");
    Await.until(() -> next.findLeadership().isPresent());
    Await.until(() -> router.coordinator().health().state() != CoordinatorHealth.State.AVAILABLE);
    assertThat(text(watch.findLeader())).isEqualTo("a 1 http://a");

    connection.mend();
    await(watch, "b 2 http://b");
  }

  @Test
  void startsDuringAnOutage() {
    join("a");
    connection.cut();

    LeaderWatch watch = router.watchLeader("mail");

    assertThat(watch.findLeader()).isEmpty();
    connection.mend();
    await(watch, "a 1 http://a");
  }

  @Test
  @Tag("client")
  void namesADeadLeaderUntilAnotherCandidateReplacesIt() throws Exception {
    InMemoryLeaseStore dead = new InMemoryLeaseStore(replicas.records(), true);
    LeaderWatch watch = router.watchLeader("mail");
    ClientConfig config = ClientConfig.of("a").withTtl(Duration.ofSeconds(2));
    Candidacy first = join(replicas.add(config, dead), "a");
    Await.until(() -> watch.findLeader().isPresent());

    dead.cut();
    Await.until(() -> first.findLeadership().isEmpty());
    assertThat(text(watch.findLeader())).startsWith("a ");

    join("b");
    Await.until(() -> text(watch.findLeader()).endsWith("http://b"));
  }

  @Test
  void followsAnElectionWhoseRecordIsLost() {
    Candidacy first = join("a");
    LeaderWatch watch = router.watchLeader("mail");
    await(watch, "a 1 http://a");
    first.close();
    await(watch, "none");

    replicas.records().put(MAIL, Optional.empty());
    join("b");

    Await.until(() -> text(watch.findLeader()).endsWith("http://b"));
  }

  @Test
  void aBlockedListenerDelaysNeitherTheWatchNorCloseAndSkipsToTheLatestLeader() throws Exception {
    Semaphore returns = new Semaphore(0);
    LeaderWatch watch =
        router.watchLeader(
            "mail",
            it -> {
              calls.add(text(it));
              returns.acquireUninterruptibly();
            });
    assertThat(calls.take()).isEqualTo("none");

    Candidacy first = join("a");
    await(watch, "a 1 http://a");
    first.close();
    join("b");
    await(watch, "b 2 http://b");

    returns.release();
    assertThat(calls.take()).isEqualTo("b 2 http://b");
    watch.close();
    returns.release();
  }

  @Test
  void aListenerThatThrowsIsCalledAgain() throws Exception {
    router.watchLeader(
        "mail",
        it -> {
          calls.add(text(it));
          throw new AssertionError("planted");
        });
    assertThat(calls.take()).isEqualTo("none");

    join("a");

    assertThat(calls.take()).isEqualTo("a 1 http://a");
  }

  @Test
  void namesNoLeaderOnceItOrItsIncumbentIsClosed() {
    join("a");
    Incumbent borrower = Incumbent.with(router.coordinator());
    List<LeaderWatch> watches =
        List.of(
            router.watchLeader("mail"), borrower.watchLeader("mail"), router.watchLeader("mail"));
    watches.forEach(it -> await(it, "a 1 http://a"));

    watches.getFirst().close();
    borrower.close();
    assertThat(watches).map(it -> it.findLeader().isPresent()).containsExactly(false, false, true);
    router.close();

    assertThat(watches.get(2).findLeader()).isEmpty();
    assertThatThrownBy(() -> router.watchLeader("mail")).isInstanceOf(UnavailableException.class);
  }

  /** The orders of events that a running coordinator produces only by chance. */
  @Nested
  final class Events {
    private static final ElectionEvent.Position AT = new ElectionEvent.Position(1, 0);

    private ElectionObserver observer;
    private final LeaderWatch watch = new LeaderWatch(elections(), MAIL, _ -> {});

    @Test
    void namesALeaderOnlyFromItsPromotionToItsWithdrawal() {
      assertThat(after(Kind.GRANTED, 1, "a", "old")).isEqualTo("none");
      assertThat(after(Kind.UPDATED, 1, "a", "new")).isEqualTo("none");
      assertThat(after(Kind.PROMOTED, 1, "a", "")).isEqualTo("a 7 new");
      assertThat(after(Kind.WITHDRAWN, 1, "a", "")).isEqualTo("none");
      assertThat(after(Kind.ENDED, 1, "a", "")).isEqualTo("none");

      assertThat(after(Kind.GRANTED, 2, "b", "")).isEqualTo("none");
      assertThat(after(Kind.WITHDRAWN, 2, "b", "")).isEqualTo("none");
      assertThat(after(Kind.PROMOTED, 2, "b", "")).isEqualTo("none");
    }

    @Test
    void ignoresAWaiterWithTheLeadersNameOrSession() {
      assertThat(afterResync(true, Optional.empty())).isEqualTo("a 7 own");

      assertThat(after(Kind.UPDATED, 2, "a", "other")).isEqualTo("a 7 own");
      assertThat(after(Kind.UPDATED, 1, "b", "other")).isEqualTo("a 7 own");
      assertThat(after(Kind.LEFT, 2, "a", "")).isEqualTo("a 7 own");
      assertThat(after(Kind.UPDATED, 1, "a", "new")).isEqualTo("a 7 new");
    }

    @Test
    void aResyncReplacesWhatWasKnown() {
      assertThat(afterResync(false, Optional.empty())).isEqualTo("none");
      assertThat(after(Kind.PROMOTED, 1, "a", "")).isEqualTo("a 7 own");
      assertThat(afterResync(true, Optional.of(EndReason.REVOKED))).isEqualTo("none");
      assertThat(afterResync(true, Optional.empty())).isEqualTo("a 7 own");

      observer.resync(AT, List.of());
      assertThat(watch.findLeader()).isEmpty();
    }

    private String after(Kind kind, int session, String candidate, String metadata) {
      observer.event(
          new ElectionEvent(
              AT,
              MAIL,
              kind,
              new CandidateName(candidate),
              new SessionId(0, session),
              Optional.of(new FencingToken(7)),
              Optional.empty(),
              Optional.empty(),
              Bytes.utf8(metadata)));
      return text(watch.findLeader());
    }

    private String afterResync(boolean promoted, Optional<EndReason> withdrawn) {
      var holder =
          new ElectionView.Holder(
              new SessionId(0, 1),
              new CandidateName("a"),
              "",
              Bytes.utf8("own"),
              new FencingToken(7),
              new GrantId(0, 1),
              Revocation.AFTER_LEASE,
              promoted,
              withdrawn,
              0,
              TTL.toMillis());
      observer.resync(
          AT, List.of(new ElectionView(MAIL, Optional.of(holder), List.of(), List.of())));
      return text(watch.findLeader());
    }

    private Elections elections() {
      return (Elections)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Elections.class},
              (_, _, arguments) -> {
                observer = (ElectionObserver) arguments[1];
                return (Observation) () -> {};
              });
    }
  }

  private Candidacy join(String name) {
    return join(replicas.add(name, TTL), name);
  }

  private static Candidacy join(Incumbent replica, String name) {
    Bytes address = Bytes.utf8("http://" + name);
    LeadOptions options =
        LeadOptions.defaults().candidate(name).campaign(it -> it.metadata(address));
    return replica.lead(MAIL.value(), options, leadership -> leadership.stopSignal().await());
  }

  private static void await(LeaderWatch watch, String leader) {
    Await.until(
        () -> leader + ", not " + text(watch.findLeader()),
        () -> text(watch.findLeader()).equals(leader));
  }

  private static String text(Optional<Leader> leader) {
    return leader
        .map(it -> it.name() + " " + it.token() + " " + it.metadata().toUtf8())
        .orElse("none");
  }
}
