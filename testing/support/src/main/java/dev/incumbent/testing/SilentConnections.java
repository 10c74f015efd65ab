package dev.incumbent.testing;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.store.TcpProxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Checks L-9 for a leader whose open connections all go silent, while new ones work. */
public final class SilentConnections {
  private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

  private SilentConnections() {}

  /** Fills the pool of a client that uses the proxy, silences it, and waits for a renewal. */
  public static void assertLeaderContinues(TcpProxy proxy, String uri) throws Exception {
    try (Coordinator client = Leading.connect(uri, DEFAULT_TTL)) {
      Leadership leader = Leading.within(Leading.lead(client, "leader"));
      proxy.delayBy(Duration.ofMillis(50));
      Await.answer(
          CompletableFuture.allOf(
              IntStream.range(0, 16)
                  .mapToObj(i -> new ElectionName("other-" + i))
                  .map(name -> client.elections().find(name, Freshness.LINEARIZABLE))
                  .toArray(CompletableFuture[]::new)));
      proxy.delayBy(Duration.ZERO);
      Leading.awaitRenewal(leader);

      proxy.strandConnections();

      Leading.awaitRenewal(leader);
    }
  }
}
