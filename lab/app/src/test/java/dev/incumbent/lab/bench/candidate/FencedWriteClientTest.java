package dev.incumbent.lab.bench.candidate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.harness.BusyClients;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class FencedWriteClientTest {
  private static final FencedStore.Writer WRITER =
      new FencedStore.Writer(
          new ElectionName("bench"), new FencingToken(7), GrantId.parse("0".repeat(31) + "1"));

  @Test
  void countsTheAcknowledgedWritesOfEveryClient() {
    CountingStore store = new CountingStore(1);

    String output = BusyClients.run(3, 0, client -> new FencedWriteClient(store, WRITER, client));

    assertThat(output).matches("did 3 [0-9]+");
    assertThat(store.versions).containsOnlyKeys("bench/7/0", "bench/7/1", "bench/7/2");
  }

  @Test
  void detectsAWriteThatWasAppliedTwice() {
    FencedWriteClient client = new FencedWriteClient(new CountingStore(2), WRITER, 0);
    client.once();

    assertThatThrownBy(client::once).hasMessage("bench/7/0 has version 4 after 2: S-9 is broken");
  }

  @Test
  void allowsAnUnacknowledgedWriteToBeAppliedAtMostOnce() {
    CountingStore store = new CountingStore(1);
    FencedWriteClient client = new FencedWriteClient(store, WRITER, 0);
    client.once();
    store.acknowledges = false;
    assertThatThrownBy(client::once).isInstanceOf(CompletionException.class);
    store.acknowledges = true;

    client.once();

    assertThat(store.versions).containsEntry("bench/7/0", 3L);
    store.versions.put("bench/7/0", 4L);
    assertThatThrownBy(client::once).hasMessage("bench/7/0 has version 5 after 3: S-9 is broken");
  }

  /** Applies each write a given number of times. */
  private static final class CountingStore implements FencedStore {
    private final Map<String, Long> versions = new ConcurrentHashMap<>();
    private final long times;
    private boolean acknowledges = true;

    CountingStore(long times) {
      this.times = times;
    }

    @Override
    public CompletableFuture<Long> put(
        Writer writer, String key, Bytes value, OptionalLong ifVersion) {
      long version = versions.merge(key, times, Long::sum);
      return acknowledges
          ? CompletableFuture.completedFuture(version)
          : CompletableFuture.failedFuture(new IllegalStateException("the connection is gone"));
    }

    @Override
    public CompletableFuture<Long> delete(Writer writer, String key, OptionalLong ifVersion) {
      throw new UnsupportedOperationException("nothing is deleted here");
    }

    @Override
    public CompletableFuture<Read<Optional<Stored>>> get(String key, Freshness freshness) {
      throw new UnsupportedOperationException("nothing is read here");
    }

    @Override
    public Fence asFence() {
      throw new UnsupportedOperationException("nothing is claimed here");
    }
  }
}
