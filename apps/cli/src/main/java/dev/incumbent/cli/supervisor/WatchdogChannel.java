package dev.incumbent.cli.supervisor;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The line-based connection to the watchdog.
 *
 * <p>Not thread-safe, except for {@link #wakeUp}. Only {@link #await} blocks. An I/O error is
 * treated as the end of the stream, so that the lines received before it are still processed.
 */
final class WatchdogChannel implements Closeable {
  private static final int LONGEST_LINE = 64 * 1024;

  private final SocketChannel socket;
  private final Selector selector;
  private final SelectionKey key;
  private final StringBuilder input = new StringBuilder();
  private final ByteBuffer chunk = ByteBuffer.allocate(8 * 1024);
  private ByteBuffer output = ByteBuffer.allocate(0);
  private boolean ended;

  WatchdogChannel(SocketChannel socket) throws IOException {
    this.socket = socket;
    socket.configureBlocking(false);
    selector = Selector.open();
    key = socket.register(selector, SelectionKey.OP_READ);
  }

  /** Waits until the socket is ready, {@link #wakeUp} is called, or the timeout expires. */
  void await(Duration atMost) throws IOException {
    key.interestOps(
        output.hasRemaining()
            ? SelectionKey.OP_READ | SelectionKey.OP_WRITE
            : SelectionKey.OP_READ);
    selector.select(Math.max(1, atMost.toMillis()));
    selector.selectedKeys().clear();
    flush();
  }

  void wakeUp() {
    selector.wakeup();
  }

  /** The complete lines that have arrived. */
  List<String> read() throws IOException {
    for (int count = fill(); count != 0 && !ended; count = fill()) {
      if (count < 0) {
        ended = true;
      }
      input.append(StandardCharsets.ISO_8859_1.decode(chunk.flip()));
    }
    List<String> lines = new ArrayList<>();
    for (int end = input.indexOf("\n"); end >= 0; end = input.indexOf("\n")) {
      lines.add(input.substring(0, end));
      input.delete(0, end + 1);
    }
    if (input.length() > LONGEST_LINE) {
      throw new IOException(
          "a line from the watchdog process is longer than " + LONGEST_LINE + " bytes");
    }
    return lines;
  }

  /** Whether the watchdog has closed its side and all of its output has been read. */
  boolean isEnded() {
    return ended;
  }

  /** Whether all output has been written to the socket. */
  boolean isIdle() {
    return !output.hasRemaining();
  }

  /** Sends the lines. Call it only if {@link #isIdle}, because it replaces any pending output. */
  void send(List<String> lines) {
    StringBuilder text = new StringBuilder();
    lines.forEach(line -> text.append(line).append('\n'));
    output = StandardCharsets.US_ASCII.encode(text.toString());
    flush();
  }

  @Override
  public void close() throws IOException {
    try (selector;
        socket) {
      ended = true;
    }
  }

  private int fill() {
    chunk.clear();
    try {
      return socket.read(chunk);
    } catch (IOException _) {
      return -1;
    }
  }

  private void flush() {
    try {
      socket.write(output);
    } catch (IOException _) {
      // The watchdog is gone. The next read returns its remaining lines, then the end of stream.
      output = ByteBuffer.allocate(0);
    }
  }
}
