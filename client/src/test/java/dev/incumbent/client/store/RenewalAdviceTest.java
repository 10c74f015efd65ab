package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.Clocks;
import dev.incumbent.client.SessionCoordinator;
import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.session.SessionId;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real nodes on a virtual clock, whose sessions renew every 12 s. */
@Isolated
@Timeout(120)
final class RenewalAdviceTest {
  private static final Duration TTL = Duration.ofSeconds(60);

  private final Logger logger = Logger.getLogger("dev.incumbent.client.store");
  private final List<String> advice = new CopyOnWriteArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final Clocks clocks = new Clocks(nanos::get, () -> nanos.get() / 1_000_000);
  private final MemoryRecords records = new MemoryRecords();
  private final List<Session> sessions = new ArrayList<>();

  /** A session of a client, which sends its messages straight to its node. */
  private final class Session {
    private final SessionId id = new SessionId(1, sessions.size() + 1);
    private final BlockingQueue<ClientEvent> events = new LinkedBlockingQueue<>();
    private final StoreNode node;
    private long number;

    Session(SharedStore shared) throws InterruptedException {
      var setup = new StoreNode.Setup(shared, "memory", clocks, new SecureRandom()::nextLong, TTL);
      node = StoreNode.start(setup, events::add);
      sessions.add(this);
      call(
          new ClientMessage.Hello(WireFormat.VERSION, Optional.empty()),
          ServerMessage.Welcome.class);
      call(new ClientMessage.Open(id, ++number, TTL.toMillis(), "a"), ServerMessage.Opened.class);
    }

    void call(ClientMessage message, Class<?> reply) throws InterruptedException {
      node.send(1, message);
      ClientEvent event;
      do {
        event = events.take();
      } while (!(event instanceof ClientEvent.Received it && reply.isInstance(it.message())));
    }

    Session lead(int count, String prefix, String candidate) throws InterruptedException {
      for (int i = 0; i < count; i++) {
        var campaign =
            new Operation.Campaign(
                new ElectionName(prefix + i),
                new CandidateName(candidate),
                0,
                Revocation.AFTER_LEASE,
                List.of(),
                "",
                Bytes.EMPTY,
                false,
                0);
        call(new ClientMessage.Request(id, ++number, 0, campaign), ServerMessage.Event.class);
      }
      return this;
    }

    void close() throws InterruptedException {
      sessions.remove(this);
      node.close();
      node.awaitClosed();
    }
  }

  @BeforeEach
  void captureLog() {
    logger.setFilter(
        it ->
            !it.getMessage().contains("shared-renewals")
                || !advice.add(it.getLevel() + " " + it.getMessage()));
  }

  @AfterEach
  void close() throws InterruptedException {
    logger.setFilter(null);
    for (Session session : List.copyOf(sessions)) {
      session.close();
    }
  }

  private LeaseStore store(boolean canShare) {
    return store(canShare, canShare);
  }

  /** A store can support the setting and never subscribe, as PostgreSQL behind a pooler. */
  private LeaseStore store(boolean canShare, boolean subscribes) {
    LeaseStore store = new InMemoryLeaseStore(records, true);
    return (LeaseStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {LeaseStore.class},
            (proxy, method, args) -> {
              if (!method.getName().equals("onResubscribe")) {
                return method.invoke(store, args);
              }
              if (subscribes) {
                ((Runnable) args[0]).run();
              }
              return canShare;
            });
  }

  private SharedStore client() {
    return new SharedStore(store(true), false);
  }

  private void renew(int times) throws InterruptedException {
    for (int i = 0; i < times; i++) {
      nanos.addAndGet(TTL.toNanos() / 5);
      for (Session it : sessions) {
        it.call(new ClientMessage.Renew(it.id, ++it.number, 0), ServerMessage.Renewed.class);
      }
    }
  }

  @Test
  void logsOneLineAfterTenMinutes() throws Exception {
    new Session(client()).lead(32, "e", "a");

    renew(50);
    assertThat(advice).isEmpty();
    renew(1);
    assertThat(advice).hasSize(1);
    renew(60);

    assertThat(advice)
        .singleElement()
        .asString()
        .startsWith(
            "INFO 32 elections are renewed separately, with about 230,400 record writes a day")
        .contains("incumbent.shared-renewals=true");
  }

  @Test
  void countsAllSessionsOfAClientAndLogsOnce() throws Exception {
    SharedStore client = client();
    new Session(client).lead(16, "e", "a");
    new Session(client).lead(16, "f", "a");

    renew(110);

    assertThat(advice).singleElement().asString().startsWith("INFO 32 elections");
  }

  @Test
  void countsTheMinutesAgainAfterItHasLedTooFew() throws Exception {
    SharedStore client = client();
    Session stays = new Session(client).lead(31, "e", "a");
    Session ends = new Session(client).lead(1, "f", "a");
    renew(45);
    ends.close();
    renew(1);
    stays.lead(1, "g", "a");

    renew(50);
    assertThat(advice).isEmpty();
    renew(1);
    assertThat(advice).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"job/j, a", "group/lock/, a#lock", "group/member/, a"})
  void ignoresJobsLocksAndMemberSlots(String prefix, String candidate) throws Exception {
    new Session(client()).lead(31, "e", "a").lead(2, prefix, candidate);

    renew(55);

    assertThat(advice).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, false", "false, true"})
  void isSilentIfTheSettingIsOnOrCannotWork(boolean canShare, boolean isOn) throws Exception {
    new Session(new SharedStore(store(canShare), isOn)).lead(32, "e", "a");

    renew(55);

    assertThat(advice).isEmpty();
  }

  @Test
  void isSilentIfTheSubscriptionNeverStarts() throws Exception {
    new Session(new SharedStore(store(true, false), false)).lead(32, "e", "a");

    renew(55);

    assertThat(advice).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"32, false, true", "31, false, false", "32, true, false"})
  void surveyAdvisesOnlyAHolderOfEnoughElectionsWithoutTheSetting(
      int count, boolean isOn, boolean advises) throws Exception {
    nanos.set(Duration.ofMillis(System.currentTimeMillis()).minus(TTL.multipliedBy(4)).toNanos());
    new Session(new SharedStore(store(true), isOn)).lead(count, "e", "a").lead(2, "job/j", "a");
    renew(20);

    assertThat(survey(true).isPresent()).isEqualTo(advises);
    survey(true).ifPresent(it -> assertThat(it).startsWith("32 elections").contains("230,400"));
    assertThat(survey(false)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"240", "12"})
  void surveyIgnoresADeadHolderAndANewOne(int grantedSecondsAgo) throws Exception {
    nanos.set((System.currentTimeMillis() - grantedSecondsAgo * 1_000L) * 1_000_000);
    new Session(client()).lead(32, "e", "a");
    renew(1);

    assertThat(survey(true)).isEmpty();
  }

  private Optional<String> survey(boolean canShare) {
    try (Coordinator doctor =
        StoreCoordinators.connect(
            store(canShare), ClientConfig.of("doctor").withTtl(TTL), "memory")) {
      return ((SessionCoordinator) doctor).renewalAdvice();
    }
  }
}
