package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.junit.jupiter.api.Test;

final class RecordWatchTest {
  private final RecordWatch watch = new RecordWatch("/root");

  private void create(String path) {
    watch.process(new WatchedEvent(EventType.NodeCreated, KeeperState.SyncConnected, path));
  }

  @Test
  void remembersOnlyTheMostRecentlyWrittenElections() {
    create("/root/busy/1");
    create("/root/idle/1");
    create("/root/busy/2");
    for (int i = 1; i < RecordWatch.MAX_VERSIONS; i++) {
      create("/root/other" + i + "/1");
    }

    assertThat(watch.lastVersion("/root/busy")).contains("2");
    assertThat(watch.lastVersion("/root/idle")).isEmpty();
  }

  @Test
  void keepsTheSuccessorOfARefutedVersion() {
    create("/root/orders/1");
    create("/root/orders/2");

    watch.forget("/root/orders", "1");
    assertThat(watch.lastVersion("/root/orders")).contains("2");
    watch.forget("/root/orders", "2");
    assertThat(watch.lastVersion("/root/orders")).isEmpty();
  }
}
