package dev.incumbent.kit.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/** The checks of {@link LeaseStoreKit} for the notifications that shared renewals rely on. */
abstract class SubscriptionChecks {
  static final ElectionName ORDERS = new ElectionName("orders");
  static final int WRITES = 15;

  abstract StoreUnderTest store() throws Exception;

  static StoredRecord record(long version, String body) {
    return new StoredRecord(version, 1, "holder " + version, Bytes.utf8(body));
  }

  static void change(StoreClient store, ElectionName election) {
    long version = store.version(election);
    assertThat(store.set(election, version, record(version + 1, "x"))).isTrue();
  }

  /**
   * A store that supports shared renewals reports each restart of its subscription, and then
   * notifies the changes of a heartbeat record again.
   */
  @Test
  public final void reportsEveryRestartOfItsSubscription() throws Exception {
    StoreUnderTest underTest = store();
    ElectionName heartbeat = new ElectionName("incumbent-heartbeat/0");
    try (TcpProxy proxy = underTest.newProxy();
        StoreClient writer = underTest.open();
        StoreClient store = underTest.open(proxy, StoreUnderTest.LONG_CALL)) {
      AtomicInteger restarts = new AtomicInteger();
      if (!store.store().onResubscribe(restarts::incrementAndGet)) {
        throw new TestAbortedException("skipped for a store that does not report restarts");
      }
      Queue<Integer> restartsWhenNotified = new ConcurrentLinkedQueue<>();
      store
          .store()
          .onChange(election -> {
            if (election.equals(heartbeat)) {
              restartsWhenNotified.add(restarts.get());
            }
          });
      int before = -1;
      for (int i = 0; i < 3; i++) {
        int beforeReset = before;
        // The first may come from a listing, before the subscription that a reset would end.
        for (int notified = 0; notified < 2; notified++) {
          restartsWhenNotified.clear();
          writer.until(
              "a change is notified after the restart was reported",
              () -> {
                change(writer, heartbeat);
                return restartsWhenNotified.stream().anyMatch(it -> it > beforeReset);
              });
        }
        before = restarts.get();
        proxy.reset();
      }
    }
  }

  /**
   * A store that shares renewals by default, and not by polling, reports a deleted record. It may
   * do so as late as the next write, which is the holder's heartbeat (S-2).
   */
  @Test
  public final void s2_reportsADeletedRecordIfItSharesRenewalsByDefault() throws Exception {
    StoreUnderTest underTest = store();
    ElectionName heartbeat = new ElectionName("incumbent-heartbeat/0");
    try (StoreClient writer = underTest.open();
        StoreClient holder = underTest.open()) {
      if (holder.store().sharesRenewalsFrom().isEmpty()
          || holder.store().sharesRenewalsByPolling()
          || !holder.store().capabilities().pushes()) {
        throw new TestAbortedException("skipped for a store that need not report deletions");
      }
      StoreUnderFaults.Deletion deletion = underTest.deletion();
      change(writer, ORDERS);
      Queue<ElectionName> notified = new ConcurrentLinkedQueue<>();
      holder.store().onChange(notified::add);
      // A new subscription may first report the records that exist.
      for (int i = 0; i < WRITES; i++) {
        notified.clear();
        writer.until(
            "a change is reported",
            () -> {
              change(writer, heartbeat);
              return notified.contains(heartbeat);
            });
      }
      notified.clear();

      deletion.delete(ORDERS);
      change(writer, heartbeat);

      writer.until("the deletion is reported", () -> notified.contains(ORDERS));
    }
  }
}
