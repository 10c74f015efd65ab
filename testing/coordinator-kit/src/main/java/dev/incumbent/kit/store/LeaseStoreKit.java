package dev.incumbent.kit.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.coordinator.Patience;
import dev.incumbent.kit.store.StoreClient.Contents;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.store.internal.RecordChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * The conformance tests for a {@link LeaseStore}. Extend this class, return an empty store from
 * {@link #store()}, and run it with JUnit. {@code CoordinatorKit} tests the guarantees of elections
 * on the store, and {@link StoreFaultsKit} tests their recovery from faults.
 *
 * <p>Covered: conditional writes and their results, including lost responses; reads, sizes, names
 * and paging; the store's id; change notifications; liveness locks; rotated secrets; and losing,
 * reopening and closing connections. The checks call the store as the protocol does, through {@link
 * LeaseStore#sightLater} and {@link LeaseStore#compareAndSetLater}.
 *
 * <p>Not covered: durability, failover, and restored backups.
 *
 * <p>Threads: {@link #store()} may be called concurrently.
 */
public abstract class LeaseStoreKit extends SubscriptionChecks {
  private static final Duration SHORT_CALL = Duration.ofSeconds(1);
  private static final int CLIENTS = 4;
  private static final int PAGE = 5;

  /** More replies than any client needs for one write. */
  private static final int MAX_REPLIES = 30;

  /** Names that a path, URL, pattern, SQL statement or file system could confuse with another. */
  private static final List<String> NAMES =
      List.of(
          "A",
          "a",
          "a/b",
          "a//b",
          "a%2Fb",
          "/a",
          "a/",
          ".",
          "..",
          "a.",
          "a.b",
          "a-b",
          "a_b",
          "a b",
          "a+b",
          "a:b",
          "ａ",
          "e\u0301",
          "\u00e9",
          "'; --",
          "\"",
          "\\",
          "?#&=",
          "<a>",
          "*",
          "%",
          "x".repeat(255),
          "é".repeat(127));

  @TempDir private Path directory;

  /** Returns a new store that has no records and no id. Each call must return a different one. */
  @Override
  protected abstract StoreUnderTest store() throws Exception;

  private static Optional<Contents> contents(long version, String body) {
    return Optional.of(new Contents(version, Bytes.utf8(body)));
  }

  /** A write succeeds only if the record has the expected version, where 0 means no record. */
  @Test
  public final void changesARecordOnlyIfItHasThatVersion() throws Exception {
    try (StoreClient store = store().open()) {
      assertThat(store.read(ORDERS)).isEmpty();
      assertThat(store.set(ORDERS, 7, record(8, "never"))).isFalse();
      assertThat(store.read(ORDERS)).isEmpty();
      assertThat(store.set(ORDERS, 0, record(1, "first"))).isTrue();
      assertThat(store.set(ORDERS, 0, record(2, "again"))).isFalse();
      assertThat(store.set(ORDERS, 2, record(3, "wrong"))).isFalse();
      assertThat(store.read(ORDERS)).isEqualTo(contents(1, "first"));
      assertThat(store.set(ORDERS, 1, record(-2, "second"))).isTrue();
      assertThat(store.read(ORDERS)).isEqualTo(contents(-2, "second"));
    }
  }

  /**
   * Every 64-bit version except 0 is stored exactly, including those that a double cannot
   * distinguish from their neighbours.
   */
  @Test
  public final void keepsEveryVersionApart() throws Exception {
    try (StoreClient store = store().open()) {
      long before = 0;
      for (long version : List.of(Long.MAX_VALUE, Long.MIN_VALUE, -1L, (1L << 53) + 1)) {
        assertThat(store.set(ORDERS, before, record(version, "x"))).isTrue();
        assertThat(store.version(ORDERS)).isEqualTo(version);
        assertThat(store.set(ORDERS, version - 1, record(5, "wrong"))).isFalse();
        before = version;
      }
    }
  }

  /** Two clients write in turn, each on the version that the other has just written. */
  @Test
  public final void readsWhatOthersHaveWritten() throws Exception {
    StoreUnderTest store = store();
    try (StoreClient one = store.open();
        StoreClient two = store.open()) {
      for (long version = 0; version < 2 * WRITES; version += 2) {
        assertThat(one.set(ORDERS, version, record(version + 1, "one"))).isTrue();
        assertFresh(two, version + 1);
        assertThat(two.set(ORDERS, version + 1, record(version + 2, "two"))).isTrue();
        assertFresh(one, version + 2);
      }
    }
  }

  private static void assertFresh(StoreClient store, long version) {
    if (!store.store().capabilities().staleReads()) {
      assertThat(store.version(ORDERS)).as("read after another's write").isEqualTo(version);
    }
  }

  /** Concurrent clients lose no update, and agree on the store's id. */
  @Test
  public final void losesNoWriteOfSeveralClientsAtOnce() throws Exception {
    StoreUnderTest underTest = store();
    List<CompletableFuture<String>> writers = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      writers.add(Patience.begin(() -> incrementRepeatedly(underTest)));
    }
    List<String> ids = new ArrayList<>();
    for (CompletableFuture<String> one : writers) {
      ids.add(new Patience(underTest.patience()).answer("the writes of one client", one));
    }
    assertThat(ids.stream().distinct())
        .as("the id that all clients created concurrently")
        .hasSize(1);
    try (StoreClient store = underTest.open()) {
      assertThat(store.version(ORDERS)).isEqualTo(CLIENTS * WRITES);
    }
  }

  /** Increments the version {@link #WRITES} times, and returns the store's id. */
  private static String incrementRepeatedly(StoreUnderTest underTest) throws Exception {
    try (StoreClient store = underTest.open()) {
      int written = 0;
      while (written < WRITES) {
        try {
          long version = store.version(ORDERS);
          written += store.set(ORDERS, version, record(version + 1, "x")) ? 1 : 0;
        } catch (UnavailableException _) {
          // The write was certainly not applied, so it is safe to retry.
        }
      }
      return store.id();
    }
  }

  /** An empty body and a body of {@code largestBodyBytes} are both stored exactly. */
  @Test
  public final void keepsBodiesOfEverySizeThatItStates() throws Exception {
    try (StoreClient store = store().open()) {
      byte[] largest = new byte[store.store().capabilities().largestBodyBytes()];
      new Random(1).nextBytes(largest);
      Bytes all = Bytes.copyOf(largest);
      assertThat(store.set(ORDERS, 0, new StoredRecord(1, 0, "", Bytes.EMPTY))).isTrue();
      assertThat(store.read(ORDERS)).contains(new Contents(1, Bytes.EMPTY));
      StoredRecord large = new StoredRecord(2, FencingToken.MAX_VALUE, "größter", all);
      assertThat(store.set(ORDERS, 1, large)).isTrue();
      assertThat(store.read(ORDERS).map(it -> it.body().equals(all))).contains(true);
    }
  }

  @Test
  public final void listsNamesInPages() throws Exception {
    try (StoreClient store = store().open()) {
      assertThat(store.names("", "", 10)).isEmpty();
      for (String name : List.of("b", "a%1", "a_1", "a", "B", "é", "𝕏 y")) {
        assertThat(store.set(new ElectionName(name), 0, record(1, name))).isTrue();
      }
      assertThat(store.names("", "", 3)).containsExactly("B", "a", "a%1");
      assertThat(store.names("", "a%1", 10)).containsExactly("a_1", "b", "é", "𝕏 y");
      assertThat(store.names("", "a%2", 1)).containsExactly("a_1");
      assertThat(store.names("a", "", 10)).containsExactly("a", "a%1", "a_1");
      assertThat(store.names("a", "a", 1)).containsExactly("a%1");
      assertThat(store.names("a%", "", 10)).containsExactly("a%1");
      assertThat(store.names("𝕏", "", 10)).containsExactly("𝕏 y");
    }
  }

  /** A damaged entry is listed. Reading it is denied, or returns the damage, but never nothing. */
  @Test
  public final void reportsADamagedEntryAsNeitherAbsentNorAnOutage() throws Exception {
    StoreUnderTest described = store();
    StoreUnderTest.Damage damage = described.damage();
    ElectionName other = new ElectionName("other");
    try (StoreClient store = described.open()) {
      assertThat(store.set(ORDERS, 0, record(1, "orders"))).isTrue();
      assertThat(store.set(other, 0, record(1, "other"))).isTrue();
      damage.overwrite(ORDERS);
    }
    try (StoreClient store = described.open()) {
      assertThat(store.names("", "", 10)).containsExactly("orders", "other");
      assertThat(store.read(other)).isEqualTo(contents(1, "other"));
      assertThat(store.isDeniedOrPresent(ORDERS)).as("the damaged entry is reported").isTrue();
    }
  }

  /** A store that declares {@code listsHeld} selects records by their current holder. */
  @Test
  public final void listsHeldElectionsIfItSaysSo() throws Exception {
    try (StoreClient store = store().open()) {
      if (!store.store().listsHeld()) {
        return;
      }
      List<String> holders = List.of("", "é#lock", "#lock leader", " ", "b#lock", "c#lock");
      for (int i = 0; i < holders.size(); i++) {
        StoredRecord record = new StoredRecord(1, 1, holders.get(i), Bytes.utf8("body"));
        assertThat(store.set(new ElectionName("e" + i), 0, record)).isTrue();
      }
      StoredRecord released = new StoredRecord(2, 1, "", Bytes.utf8("body"));
      assertThat(store.set(new ElectionName("e4"), 1, released)).isTrue();
      assertThat(store.held("", "", 10, false)).containsExactly("e1", "e2", "e3", "e5");
      assertThat(store.held("", "", 10, true)).containsExactly("e1", "e5");
      assertThat(store.held("e", "e1", 1, true)).containsExactly("e5");
      assertThat(store.held("", "", 1, false)).containsExactly("e1");
      assertThat(store.held("e2", "", 10, false)).containsExactly("e2");
    }
  }

  /**
   * Similar names do not collide. Each also serves as the holder, because a candidate can have the
   * same names.
   */
  @Test
  public final void keepsEveryNameApart() throws Exception {
    try (StoreClient store = store().open()) {
      for (String name : NAMES) {
        StoredRecord named = new StoredRecord(1, 1, name, Bytes.utf8(name));
        assertThat(store.set(new ElectionName(name), 0, named)).as(name).isTrue();
      }
      for (String name : NAMES) {
        assertThat(store.read(new ElectionName(name))).as(name).isEqualTo(contents(1, name));
      }
      List<String> listed = new ArrayList<>();
      List<String> page = store.names("", "", PAGE);
      while (!page.isEmpty() && listed.size() <= NAMES.size()) {
        listed.addAll(page);
        page = store.names("", page.getLast(), PAGE);
      }
      assertThat(listed).as("all pages").containsExactlyInAnyOrderElementsOf(NAMES);
    }
  }

  @Test
  public final void hasOneIdForAllItsClients() throws Exception {
    StoreUnderTest store = store();
    try (StoreClient one = store.open();
        StoreClient two = store.open();
        StoreClient elsewhere = store().open()) {
      assertThat(one.id()).isNotEmpty().isEqualTo(two.id()).isEqualTo(one.id());
      assertThat(elsewhere.id()).isNotEqualTo(one.id());
    }
  }

  @Test
  public final void createsNoIdIfItsSetupIsDisabled() throws Exception {
    StoreUnderTest store = store();
    try (StoreClient monitor = store.open()) {
      if (!monitor.store().disableSetup()) {
        throw new TestAbortedException("skipped for a store that always sets itself up");
      }
      // The second call would find an id that the first has written.
      assertThatThrownBy(monitor::id).isInstanceOf(UnavailableException.class);
      assertThatThrownBy(monitor::id).isInstanceOf(UnavailableException.class);
      try (StoreClient candidate = store.open()) {
        String id = candidate.id();
        monitor.until("the id is found", () -> monitor.id().equals(id));
      }
    }
  }

  /**
   * A write that names a server is rejected by any other. The protocol relies on the server's
   * identity to detect a rollback or a failover of the store.
   */
  @Test
  public final void writesOnlyAtTheServerThatIsNamed() throws Exception {
    try (StoreClient store = store().open()) {
      assertThat(store.set(ORDERS, 0, record(1, "first"))).isTrue();
      Optional<String> server = store.sight(ORDERS).server();
      if (server.isEmpty()) {
        throw new TestAbortedException("skipped for a store that does not identify its servers");
      }
      assertThat(store.set(ORDERS, 1, record(2, "elsewhere"), Optional.of("another"))).isFalse();
      assertThat(store.read(ORDERS)).isEqualTo(contents(1, "first"));
      assertThat(store.set(ORDERS, 1, record(2, "there"), server)).isTrue();
    }
  }

  /**
   * A record that was deleted and created again is not mistaken for the old one, although the
   * store's own revisions may restart or repeat.
   */
  @Test
  public final void takesNoRecordMadeAnewForTheOldOne() throws Exception {
    StoreUnderTest store = store();
    StoreUnderFaults.Deletion deletion = store.deletion();
    try (StoreClient one = store.open();
        StoreClient two = store.open()) {
      assertThat(one.set(ORDERS, 0, record(1, "old"))).isTrue();
      assertThat(one.read(ORDERS)).isEqualTo(contents(1, "old"));
      deletion.delete(ORDERS);
      assertThat(two.set(ORDERS, 0, record(2, "recreated"))).isTrue();
      assertThat(one.set(ORDERS, 1, record(3, "on the old one"))).isFalse();
      assertThat(one.read(ORDERS)).isEqualTo(contents(2, "recreated"));
      deletion.delete(ORDERS);
      assertThat(one.set(ORDERS, 2, record(3, "on nothing"))).isFalse();
      assertThat(one.read(ORDERS)).isEmpty();
      assertThat(one.set(ORDERS, 0, record(4, "once more"))).isTrue();
    }
  }

  /**
   * After its first notification, a client is notified of every change, including one that follows
   * immediately.
   */
  @Test
  public final void tellsWhatOthersChanged() throws Exception {
    StoreUnderTest store = store();
    ElectionName election = new ElectionName("a/b %2F é");
    try (StoreClient one = store.open();
        StoreClient two = store.open()) {
      if (!one.store().capabilities().pushes()) {
        throw new TestAbortedException("skipped for a store that is polled");
      }
      Queue<ElectionName> notified = new ConcurrentLinkedQueue<>();
      one.store().onChange(notified::add);
      two.until(
          "a change is reported",
          () -> {
            change(two, election);
            return notified.contains(election);
          });
      for (int i = 0; i < WRITES; i++) {
        notified.clear();
        change(two, election);
        two.until("the next change is also reported", () -> notified.contains(election));
      }
      assertThat(notified).containsOnly(election);
    }
  }

  /**
   * The watch of a single record delivers each write to that record as a read returns it, and asks
   * for a read when its connection is lost. Only Incumbent's own adapters have such watches.
   */
  @Test
  public final void carriesEachWatchedRecordOrAsksForARead() throws Exception {
    StoreUnderTest underTest = store();
    try (TcpProxy proxy = underTest.newProxy();
        StoreClient writer = underTest.open();
        StoreClient store = underTest.open(proxy, StoreUnderTest.LONG_CALL)) {
      if (!(store.store() instanceof RecordChannel channel)) {
        throw new TestAbortedException("skipped for a store whose notifications carry no record");
      }
      Optional<String> server = store.sight(ORDERS).server();
      Queue<Optional<Sighting>> notified = new ConcurrentLinkedQueue<>();
      RecordChannel.RecordSubscription watch = channel.watch(ORDERS, notified::add);
      try {
        writer.until("the watch runs", () -> watch.covers(Long.MAX_VALUE));
        for (long version = 1; version <= 3; version++) {
          StoredRecord written = record(version, "write " + version);
          change(writer, new ElectionName(ORDERS + "2"));
          assertThat(writer.set(ORDERS, version - 1, written)).isTrue();
          writer.until("the write is notified", () -> !notified.isEmpty());
          Optional<Sighting> carried = notified.remove();
          assertThat(carried.flatMap(Sighting::stored).map(StoreClient.Contents::of))
              .contains(StoreClient.Contents.of(written));
          assertThat(carried.flatMap(Sighting::server)).isEqualTo(server);
        }
        proxy.reset();
        writer.until("the watch asks for a read", () -> notified.contains(Optional.empty()));
      } finally {
        watch.close();
      }
    }
  }

  /**
   * A write whose reply is lost has an unknown outcome. Some clients read before they write, so
   * each attempt forwards one more reply, until the write's own reply is the one that is dropped.
   */
  @Test
  public final void doesNotKnowAWriteWhoseReplyWasLost() throws Exception {
    StoreUnderTest underTest = store();
    try (TcpProxy proxy = underTest.newProxy();
        StoreClient direct = underTest.open();
        StoreClient store = underTest.open(proxy, SHORT_CALL)) {
      // The first write also connects and sets up the store, which can exceed a short timeout.
      assertThat(direct.set(ORDERS, 0, record(1, "first"))).isTrue();
      long version = 1;
      boolean appliedWithoutReply = false;
      int forwardedReplies = 0;
      for (int i = 0; !appliedWithoutReply && i < MAX_REPLIES; i++) {
        store.until("a read succeeds", () -> store.version(ORDERS) == direct.version(ORDERS));
        proxy.swallowRepliesAfter(forwardedReplies);
        boolean acknowledged = incrementIsAcknowledged(store, direct, version);
        appliedWithoutReply = !acknowledged && direct.version(ORDERS) > version;
        version = direct.version(ORDERS);
        forwardedReplies = acknowledged ? 0 : forwardedReplies + 1;
        proxy.mend();
      }
      assertThat(appliedWithoutReply).as("a write took effect whose reply was lost").isTrue();
      long last = version;
      store.until(
          "a write with an old version is rejected",
          () -> !store.set(ORDERS, last - 1, record(9, "x")));
      assertThat(direct.version(ORDERS)).isEqualTo(last);
    }
  }

  /** Increments the version, and returns whether the store acknowledged the write. */
  private static boolean incrementIsAcknowledged(
      StoreClient store, StoreClient direct, long version) {
    try {
      assertThat(store.set(ORDERS, version, record(version + 1, "x")))
          .as("the result of a write with the current version")
          .isTrue();
      return true;
    } catch (UnavailableException _) {
      assertThat(direct.version(ORDERS))
          .as("the version after a write that was reported as not applied")
          .isEqualTo(version);
      return false;
    } catch (OutcomeUnknownException _) {
      // On a busy machine, the write may be applied after the call has timed out.
      boolean _ = new Patience(SHORT_CALL).sees(() -> direct.version(ORDERS) > version);
      return false;
    }
  }

  /** A call times out while all traffic is dropped, and the store recovers afterwards. */
  @Test
  public final void failsInTimeWhileTheWireIsSilent() throws Exception {
    StoreUnderTest underTest = store();
    try (TcpProxy proxy = underTest.newProxy();
        StoreClient store = underTest.open(proxy, SHORT_CALL)) {
      store.until("a read succeeds", () -> store.read(ORDERS).isEmpty());
      proxy.fallSilent();
      long startNanos = System.nanoTime();
      assertThatThrownBy(() -> store.read(ORDERS)).isInstanceOf(UnavailableException.class);
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .as("the duration of a call that gets no response")
          .isLessThan(SHORT_CALL.multipliedBy(5));
      proxy.mend();
      store.until("a read succeeds again", () -> store.read(ORDERS).isEmpty());
    }
  }

  /** The store opens while its server is unreachable, because an application may start first. */
  @Test
  public final void opensWhileNobodyAnswers() throws Exception {
    StoreUnderTest underTest = store();
    try (TcpProxy proxy = underTest.newProxy()) {
      proxy.cut();
      try (StoreClient store = underTest.open(proxy, SHORT_CALL)) {
        assertThatThrownBy(() -> store.read(ORDERS)).isInstanceOf(UnavailableException.class);
        proxy.mend();
        store.until("a read succeeds", () -> store.read(ORDERS).isEmpty());
        store.until("the store has an id", () -> !store.id().isEmpty());
      }
    }
  }

  /** The store reconnects after its connections are reset. */
  @Test
  public final void goesOnAfterItsConnectionsWereReset() throws Exception {
    StoreUnderTest underTest = store();
    try (TcpProxy proxy = underTest.newProxy();
        StoreClient store = underTest.open(proxy, StoreUnderTest.LONG_CALL)) {
      assertThat(store.set(ORDERS, 0, record(1, "first"))).isTrue();
      proxy.reset();
      store.until("a read succeeds again", () -> store.read(ORDERS).isPresent());
      awaitWrite(store, "a write succeeds again");
    }
  }

  private static void awaitWrite(StoreClient store, String what) {
    store.until(
        what,
        () -> {
          long version = store.version(ORDERS);
          return store.set(ORDERS, version, record(version + 1, "next"));
        });
  }

  /**
   * The liveness lock is held exactly as long as its connection, because fast failover ends the
   * leadership of a client whose lock is free (L-1).
   */
  @Test
  public final void holdsItsLivenessLockAsLongAsItsConnection() throws Exception {
    StoreUnderTest underTest = store();
    try (TcpProxy proxy = underTest.newProxy();
        StoreClient standby = underTest.open()) {
      long key;
      try (StoreClient leader = underTest.open(proxy, StoreUnderTest.LONG_CALL)) {
        OwnLockRecorder lock = OwnLockRecorder.request(leader.store());
        leader.until("the lock is acquired", () -> lock.held().isPresent());
        key = lock.held().orElseThrow();
        assertThat(standby.probe(Set.of(key, key + 1))).containsExactly(key);
        assertThat(leader.probe(Set.of(key, key + 1))).containsExactly(key);
        proxy.cut();
        leader.until("the loss is reported", () -> lock.held().isEmpty());
        standby.until("the lock is free", () -> standby.probe(Set.of(key)).isEmpty());
        proxy.mend();
        leader.until("the lock is regained", () -> lock.held().isPresent());
        assertThat(standby.probe(Set.of(key))).as("the same key").containsExactly(key);
      }
      standby.until("closing releases the lock", () -> standby.probe(Set.of(key)).isEmpty());
    }
  }

  /** A client that campaigns again must not keep advertising a lock that it has lost (L-1). */
  @Test
  public final void reportsALockLostWhileIdleOnceItIsNeeded() throws Exception {
    StoreUnderTest underTest = store();
    try (TcpProxy proxy = underTest.newProxy();
        StoreClient standby = underTest.open();
        StoreClient leader = underTest.open(proxy, StoreUnderTest.LONG_CALL)) {
      leader.store().livenessLocks().ifPresent(it -> it.setIdle(true));
      OwnLockRecorder lock = OwnLockRecorder.request(leader.store());
      leader.until("the lock is acquired", () -> lock.held().isPresent());
      long key = lock.held().orElseThrow();
      proxy.cut();
      standby.until("the lock is free", () -> standby.probe(Set.of(key)).isEmpty());

      leader.store().livenessLocks().orElseThrow().setIdle(false);

      assertThat(new Patience(Duration.ofSeconds(3)).sees(() -> lock.held().isEmpty()))
          .as("the loss is reported within 3 s")
          .isTrue();
      proxy.mend();
      leader.until("the lock is regained", () -> lock.held().isPresent());
    }
  }

  @Test
  public final void readsARotatedSecretFile() throws Exception {
    StoreUnderTest underTest = store();
    StoreUnderTest.Rotation rotation = underTest.login().rotation();
    Path file = Files.writeString(directory.resolve("secret"), rotation.next());
    try (TcpProxy proxy = new TcpProxy(underTest.login().port());
        StoreClient store = underTest.open(proxy, file)) {
      awaitWrite(store, "a write succeeds with the first secret");
      for (int i = 0; i < 2; i++) {
        String secret = rotation.next();
        store.until(
            "the old secret is denied",
            () -> {
              proxy.reset();
              return isDenied(store);
            });
        Files.writeString(file, secret);
        awaitWrite(store, "a write succeeds with the rotated secret");
      }
      Files.delete(file);
      proxy.reset();
      awaitWrite(store, "the last secret stays in use while its file is missing");
    }
  }

  private static boolean isDenied(StoreClient store) {
    // The first call can fail on a connection that was reset.
    return Stream.generate(() -> catchThrowable(() -> store.read(ORDERS)))
        .limit(2)
        .anyMatch(StoreDeniedException.class::isInstance);
  }

  @Test
  public final void leavesNoConnectionOpen() throws Exception {
    StoreUnderTest underTest = store();
    underTest.requireClosing();
    try (TcpProxy proxy = underTest.newProxy()) {
      try (StoreClient store = underTest.open(proxy, StoreUnderTest.LONG_CALL)) {
        store.store().onChange(_ -> {});
        assertThat(store.set(ORDERS, 0, record(1, "first"))).isTrue();
        assertThat(store.read(ORDERS)).isPresent();
      }
      assertThat(new Patience(underTest.patience()).sees(() -> proxy.connections() == 0))
          .as("all connections are closed (" + proxy.connections() + " still open)")
          .isTrue();
    }
  }

  @Test
  public final void closesTwice() throws Exception {
    StoreClient store = store().open();
    assertThat(store.set(ORDERS, 0, record(1, "first"))).isTrue();
    store.close();
    store.close();
  }
}
