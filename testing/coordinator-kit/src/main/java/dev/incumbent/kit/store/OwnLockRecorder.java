package dev.incumbent.kit.store;

import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.LivenessLocks;
import java.util.OptionalLong;
import org.opentest4j.TestAbortedException;

/** Records what a store last reported about its client's liveness lock. */
final class OwnLockRecorder implements LivenessLocks.Owner {
  private volatile OptionalLong held = OptionalLong.empty();
  private volatile String unavailable = "";

  private OwnLockRecorder() {}

  /** Requests the lock as the client does; skips the check for a store without such locks. */
  static OwnLockRecorder request(LeaseStore store) {
    LivenessLocks locks =
        store
            .livenessLocks()
            .orElseThrow(
                () -> new TestAbortedException("skipped for a store without liveness locks"));
    OwnLockRecorder recorder = new OwnLockRecorder();
    locks.onOwnLock(recorder);
    store.onChange(_ -> {});
    locks.requestOwnLock();
    return recorder;
  }

  /**
   * Returns the held lock's key. Skips the check if the store can never hold a lock, as behind a
   * connection pooler.
   */
  OptionalLong held() {
    if (!unavailable.isEmpty()) {
      throw new TestAbortedException("skipped for a store without a lock: " + unavailable);
    }
    return held;
  }

  @Override
  public void acquired(long key) {
    held = OptionalLong.of(key);
  }

  @Override
  public void lost() {
    held = OptionalLong.empty();
  }

  @Override
  public void unavailable(String reason) {
    unavailable = reason;
  }
}
