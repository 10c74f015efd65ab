package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.junit.jupiter.api.Test;

final class RecordWatchTest {
  private final RecordWatch watch = new RecordWatch("/shop");

  private void create(String path) {
    watch.process(new WatchedEvent(EventType.NodeCreated, KeeperState.SyncConnected, path));
  }

  @Test
  void remembersOnlyTheMostRecentlyWrittenElections() {
    create("/shop/busy/1");
    create("/shop/idle/1");
    create("/shop/busy/2");
    for (int i = 1; i < RecordWatch.MAX_VERSIONS; i++) {
      create("/shop/other" + i + "/1");
    }

    assertThat(watch.lastVersion("/shop/busy")).contains("2");
    assertThat(watch.lastVersion("/shop/idle")).isEmpty();
  }

  @Test
  void keepsTheSuccessorOfARefutedVersion() {
    create("/shop/orders/1");
    create("/shop/orders/2");

    watch.forget("/shop/orders", "1");
    assertThat(watch.lastVersion("/shop/orders")).contains("2");
    watch.forget("/shop/orders", "2");
    assertThat(watch.lastVersion("/shop/orders")).isEmpty();
  }
}
