package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Timeout(60)
class LeaderProcessWatchTest {

  private final AtomicInteger ups = new AtomicInteger();
  private final AtomicInteger alarms = new AtomicInteger();
  private final LeaderProcessWatch processWatch =
      new LeaderProcessWatch(
          "n1",
          new LeaderProcessWatch.Watcher() {
            @Override
            public void onUp(LeaderProcessWatch.Leader leader) {
              ups.incrementAndGet();
            }

            @Override
            public void onGone(LeaderProcessWatch unused, LeaderProcessWatch.Leader leader) {
              alarms.incrementAndGet();
            }
          });

  @AfterEach
  void close() {
    processWatch.close();
  }

  @Test
  void raisesOneAlarmWhenTheConnectionEndsAndANewOneIsRefused() throws IOException {
    try (ServerSocket server = listen()) {
      follow(server, 1);
      try (Socket accepted = server.accept()) {
        Await.until("the line is up", () -> ups.get() == 1);
        stop(server);
        assertThat(accepted.isClosed()).isFalse();
      }
    }
    Await.until("the alarm is raised", () -> alarms.get() == 1);
  }

  /**
   * As with a proxy before a leader that is gone. Whoever is told asks the other followers, who
   * then wait for another election timeout.
   */
  @Test
  void reportsALeaderAsUpOnlyOnceWhileItKeepsAcceptingReconnects() throws IOException {
    try (ServerSocket server = listen()) {
      follow(server, 1);
      for (int i = 0; i < 4; i++) {
        try (Socket accepted = server.accept()) {
          Await.until("the line is up", () -> ups.get() > 0);
          accepted.setSoLinger(true, 0);
        }
      }
      try (Socket last = server.accept()) {
        assertThat(last.isClosed()).isFalse();
        assertThat(ups).hasValue(1);
        assertThat(alarms).hasValue(0);
      }
    }
  }

  @Test
  void raisesNoAlarmForALeaderThatWasNeverReached() throws IOException {
    String nobody;
    try (ServerSocket server = listen()) {
      nobody = address(server);
    }
    processWatch.follow(Optional.of(new LeaderProcessWatch.Leader("n2", 1, nobody)));
    processWatch.start();
    // The next leader is reached only after the line has given up on this one.
    try (ServerSocket server = listen()) {
      processWatch.follow(Optional.of(new LeaderProcessWatch.Leader("n3", 2, address(server))));
      try (Socket accepted = server.accept()) {
        Await.until("the line is up", () -> ups.get() == 1);
        assertThat(accepted.isClosed()).isFalse();
        assertThat(alarms).hasValue(0);
      }
    }
  }

  @Test
  void raisesNoAlarmForALeaderThatIsNoLongerFollowed() throws IOException {
    try (ServerSocket server = listen();
        ServerSocket next = listen()) {
      follow(server, 1);
      try (Socket accepted = server.accept()) {
        Await.until("the line is up", () -> ups.get() == 1);
        processWatch.follow(Optional.of(new LeaderProcessWatch.Leader("n3", 2, address(next))));
        stop(server);
        assertThat(accepted.isClosed()).isFalse();
      }
      try (Socket accepted = next.accept()) {
        Await.until("the next line is up", () -> ups.get() == 2);
        assertThat(accepted.isClosed()).isFalse();
        assertThat(alarms).hasValue(0);
      }
    }
  }

  /** Who tells of a leader holds the library's lock, and must not wait for a name server. */
  @Test
  void takesALeadersNameWithoutLookingItUp() {
    RaftPeer peer = RaftPeer.newBuilder().setId("n2").setAddress("pay_roll-2.invalid:8701").build();

    assertThat(LeaderProcessWatch.Leader.of(peer, 1).address())
        .isEqualTo("pay_roll-2.invalid:8701");
  }

  private void follow(ServerSocket server, long term) {
    processWatch.follow(Optional.of(new LeaderProcessWatch.Leader("n2", term, address(server))));
    processWatch.start();
  }

  private static void stop(ServerSocket server) throws IOException {
    server.close();
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
  }

  private static String address(ServerSocket server) {
    return "127.0.0.1:" + server.getLocalPort();
  }
}
