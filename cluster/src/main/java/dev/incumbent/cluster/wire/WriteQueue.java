package dev.incumbent.cluster.wire;

import dev.incumbent.cluster.tls.TlsChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The frames of one connection that are not written yet. Small frames are merged, so that they
 * share a system call and a TLS record.
 *
 * <p>Threads: guarded by the stream's lock.
 */
final class WriteQueue {
  /** The limit of the queue. A larger message with a whole state counts as only 1 MiB. */
  static final long MAX_QUEUED_BYTES = 8L << 20;

  /** A stream is congested from this size until its queue has drained to half of it. */
  static final long CONGESTED_BYTES = 1L << 20;

  private static final int HEAVIEST = 1 << 20;

  /** The limit for merged frames, which fit into one TLS record of 16 KiB. */
  private static final int MAX_WRITE_BYTES = 16_000;

  private final Deque<ByteBuffer> waiting = new ArrayDeque<>();
  private Optional<WritableByteChannel> channel = Optional.empty();
  private Optional<TlsChannel> tls = Optional.empty();
  private long bytes;

  void connected(SocketChannel socket, Optional<TlsChannel> secured) {
    tls = secured;
    channel = Optional.of(secured.isPresent() ? secured.get() : socket);
  }

  boolean isEmpty() {
    return waiting.isEmpty() && (tls.isEmpty() || !tls.get().hasUnsent());
  }

  long bytes() {
    return bytes;
  }

  boolean hasRoomFor(ByteBuffer frame) {
    return bytes + weight(frame) <= MAX_QUEUED_BYTES;
  }

  /** Whether waiting for more frames would save no write. */
  boolean fillsAWrite() {
    return bytes >= MAX_WRITE_BYTES;
  }

  void add(ByteBuffer frame) {
    waiting.add(frame);
    bytes += weight(frame);
  }

  /** Writes as much of the queue as the connection accepts. */
  void flush() throws IOException {
    if (tls.isPresent()) {
      tls.get().flush();
    }
    while (channel.isPresent() && !waiting.isEmpty()) {
      ByteBuffer first = mergeFirst();
      channel.get().write(first);
      if (first.hasRemaining()) {
        return;
      }
      waiting.remove();
      bytes -= weight(first);
    }
  }

  /** Replaces the first frames with one buffer, as far as they fit into a write, and returns it. */
  private ByteBuffer mergeFirst() {
    int count = 0;
    int size = 0;
    for (ByteBuffer frame : waiting) {
      if (frame.position() > 0 || frame.limit() > MAX_WRITE_BYTES - size) {
        break;
      }
      count++;
      size += frame.limit();
    }
    if (count > 1) {
      ByteBuffer merged = ByteBuffer.allocate(size);
      for (int i = 0; i < count; i++) {
        merged.put(waiting.remove());
      }
      waiting.addFirst(merged.flip());
    }
    return waiting.element();
  }

  /** Drops all queued frames and detaches the connection, so that nothing more is written. */
  void clear() {
    channel = Optional.empty();
    tls = Optional.empty();
    waiting.clear();
    bytes = 0;
  }

  /** Drops all frames except one that is partly written. */
  void dropUnsent() {
    Optional<ByteBuffer> first = Optional.ofNullable(waiting.peek());
    waiting.clear();
    bytes = 0;
    first
        .filter(frame -> frame.position() > 0)
        .ifPresent(frame -> {
          waiting.add(frame);
          bytes = weight(frame);
        });
  }

  private static long weight(ByteBuffer frame) {
    return Math.min(frame.limit(), HEAVIEST);
  }
}
