package dev.incumbent.lab.bench.candidate;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.FencedStore;
import dev.incumbent.lab.harness.BusyClients;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;

/**
 * A client in the leader's process that makes fenced writes of 256 bytes to its own key.
 *
 * <p>It checks that each acknowledged write is the key's next version, so that none is lost or
 * applied twice (S-9). An unacknowledged write may have been applied once or not at all.
 */
final class FencedWriteClient implements BusyClients.Work {
  private static final Bytes VALUE = Bytes.utf8("x".repeat(256));

  private final FencedStore store;
  private final FencedStore.Writer writer;
  private final String key;
  private long version;
  private long unacknowledged;

  FencedWriteClient(FencedStore store, FencedStore.Writer writer, int client) {
    this.store = store;
    this.writer = writer;
    this.key = "bench/" + writer.token() + "/" + client;
  }

  @Override
  public void once() {
    long next = put();
    if (version != 0 && (next <= version || next > version + 1 + unacknowledged)) {
      throw new IllegalStateException(
          key + " has version " + next + " after " + version + ": S-9 is broken");
    }
    version = next;
    unacknowledged = 0;
  }

  private long put() {
    try {
      return store.put(writer, key, VALUE, OptionalLong.empty()).join();
    } catch (CompletionException e) {
      unacknowledged++;
      throw e;
    }
  }
}
