package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.Clocks;
import dev.incumbent.client.SerialLoop;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class SharedStoreTest {
  private static final ElectionName ELECTION = new ElectionName("orders");

  private final RecordingStore store = new RecordingStore();
  private final SharedStore shared = new SharedStore(store, Optional.empty());
  private final RecordingNode first = new RecordingNode();
  private final RecordingNode second = new RecordingNode();

  @Test
  void aNodeThatJoinsLaterLearnsOfTheLockAndOfEveryLaterEvent() {
    shared.join(first.loop);
    store.owners.getFirst().acquired(7);
    shared.join(second.loop);
    store.listeners.getFirst().accept(ELECTION);
    store.owners.getFirst().lost();

    assertThat(second.events)
        .isEqualTo(first.events)
        .containsExactly(
            new StoreEvent.LockChanged(OptionalLong.of(7), Optional.empty()),
            new StoreEvent.Changed(ELECTION),
            new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty()));
    assertThat(store.owners).hasSize(1);
    assertThat(store.listeners).hasSize(1);
  }

  @Test
  void theStoreStaysOpenUntilTheLastNodeLeaves() {
    shared.join(first.loop);
    shared.join(second.loop);

    shared.leave(first.loop);
    assertThat(store.closes).isZero();
    shared.leave(second.loop);
    assertThat(store.closes).isOne();
  }

  @Test
  void theLockIsIdleOnlyWhileNoNodeNeedsIt() {
    shared.join(first.loop);
    shared.join(second.loop);
    assertThat(store.isIdle).isTrue();

    shared.setNeedsLock(first.loop, true);
    shared.setNeedsLock(second.loop, true);
    shared.setNeedsLock(first.loop, false);
    assertThat(store.isIdle).isFalse();

    shared.leave(second.loop);
    assertThat(store.isIdle).isTrue();
  }

  /** Its loop has no thread, so each event is handled by the thread that submits it. */
  private static final class RecordingNode implements SerialLoop.Handler<StoreEvent> {
    final List<StoreEvent> events = new ArrayList<>();
    final SerialLoop<StoreEvent> loop = new SerialLoop<>(this, new Clocks(() -> 0, () -> 0));

    @Override
    public void take(StoreEvent event) {
      events.add(event);
    }

    @Override
    public void wake() {}

    @Override
    public OptionalLong wakeAtNanos() {
      return OptionalLong.empty();
    }

    @Override
    public boolean isOver() {
      return false;
    }
  }

  private static final class RecordingStore implements LeaseStore, LivenessLocks {
    final List<Owner> owners = new ArrayList<>();
    final List<Consumer<ElectionName>> listeners = new ArrayList<>();
    int closes;
    boolean isIdle;

    @Override
    public void setIdle(boolean value) {
      isIdle = value;
    }

    @Override
    public Optional<LivenessLocks> livenessLocks() {
      return Optional.of(this);
    }

    @Override
    public void onOwnLock(Owner owner) {
      owners.add(owner);
    }

    @Override
    public void onChange(Consumer<ElectionName> changed) {
      listeners.add(changed);
    }

    @Override
    public void close() {
      closes++;
    }

    @Override
    public Probe probe(Set<Long> keys) {
      throw new UnsupportedOperationException();
    }

    @Override
    public StoreCapabilities capabilities() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String clusterId() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<StoredRecord> read(ElectionName election) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<ElectionName> list(String prefix, String after, int limit) {
      throw new UnsupportedOperationException();
    }
  }
}
