package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.testing.Leading;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three servers, of which the one that leads them is killed. */
@Tag("consul")
@Timeout(300)
final class ConsulFailoverTest {
  /** Longer than Consul takes to find a new leader, also on a busy machine. */
  private static final Duration TTL = Duration.ofSeconds(40);

  @Test
  void s2_aLeadershipOutlivesTheServersOwnLeader() throws Exception {
    ConsulServers servers = ConsulServers.begin();
    try {
      ConsulServer leader = servers.find(true);
      ConsulServer follower = servers.find(false);
      Coordinator one = Leading.connect(follower.url(), TTL);
      try (Coordinator two = Leading.connect(follower.url(), TTL)) {
        Leadership first = Leading.within(Leading.lead(one, "a"));
        CompletableFuture<Leadership> next =
            Leading.lead(two, "b", _ -> assertThat(first.remaining()).isZero());
        Leading.awaitQueue(one);

        leader.stop();
        Leading.awaitQueue(one);
        assertThat(first.stopSignal().cause()).as("it goes on").isEmpty();
        one.close();
        assertThat(Leading.within(next).token().value()).isGreaterThan(first.token().value());
      } finally {
        one.close();
      }
    } finally {
      servers.stop();
    }
  }
}
