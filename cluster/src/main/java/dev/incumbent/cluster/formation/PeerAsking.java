package dev.incumbent.cluster.formation;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.wire.FailureStreak;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.time.RandomSource;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends requests to peers, and delivers the results on the membership thread.
 *
 * <p>Threads: call {@link #ask} on the membership thread.
 */
final class PeerAsking {
  private final MembershipThread thread;
  private final PeerCalls peers;

  /** One for each address that a member has had since this node started. */
  private final TreeMap<Address, FailureStreak> failures = new TreeMap<>();

  PeerAsking(MembershipThread thread, PeerCalls peers) {
    this.thread = thread;
    this.peers = peers;
  }

  /** Sends a request. Exactly one of the callbacks runs later, on the membership thread. */
  void ask(Address peer, FormRequest request, Consumer<FormReply> replied, Runnable failed) {
    peers.call(
        peer,
        FormCodec.encode(request),
        new PeerCalls.PeerAnswer() {
          @Override
          public void replied(byte[] reply) {
            thread.execute(() -> decode(peer, reply, replied, failed));
          }

          @Override
          public void failed(String why) {
            thread.execute(() -> fail(peer, why, failed));
          }
        });
  }

  private void decode(Address peer, byte[] bytes, Consumer<FormReply> replied, Runnable failed) {
    FormReply reply;
    try {
      reply = FormCodec.decodeReply(bytes);
    } catch (CodecException e) {
      fail(peer, String.valueOf(e.getMessage()), failed);
      return;
    }
    failuresOf(peer).succeeded();
    replied.accept(reply);
  }

  private void fail(Address peer, String why, Runnable failed) {
    failuresOf(peer).failed(why);
    failed.run();
  }

  private FailureStreak failuresOf(Address peer) {
    return failures.computeIfAbsent(peer, it -> new FailureStreak("calling the client port " + it));
  }

  /**
   * Capped exponential backoff between rounds. Each delay is random in the upper half of its range.
   */
  static final class RoundPauses {
    private final long maxNanos;
    private long rangeNanos;

    RoundPauses(long minNanos, long maxNanos) {
      this.rangeNanos = minNanos;
      this.maxNanos = maxNanos;
    }

    long next(RandomSource random) {
      long half = rangeNanos / 2;
      rangeNanos = Math.min(maxNanos, rangeNanos * 2);
      return half + random.nextLong(half + 1);
    }
  }
}
