package dev.incumbent.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FrameReaderTest {
  private static final int LARGEST = 64 << 20;

  /** All together announce 125 GiB. */
  @Test
  void takesMemoryAsBytesArriveAndNotAsTheyAreAnnounced() throws IOException {
    List<FrameReader> readers = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      FrameReader reader = new FrameReader(LARGEST, false);
      assertThat(reader.next(head(LARGEST))).isEmpty();
      readers.add(reader);
    }
    assertThat(readers).hasSize(2_000);
  }

  @Test
  void putsALongFrameTogetherFromPieces() throws IOException {
    byte[] body = new byte[100_001];
    for (int i = 0; i < body.length; i++) {
      body[i] = (byte) (i * 31);
    }
    ByteBuffer all = WireFrame.bytes(WireFrame.Kind.MESSAGE, body);
    FrameReader reader = new FrameReader(LARGEST, false);
    Optional<WireFrame> frame = Optional.empty();
    while (frame.isEmpty()) {
      int end = Math.min(all.limit(), all.position() + 777);
      frame = reader.next(all.duplicate().limit(end));
      all.position(end);
    }
    assertThat(frame.get().body()).isEqualTo(body);
    assertThat(all.hasRemaining()).isFalse();
  }

  @Test
  void refusesAFirstMessageThatIsLongerThanAHello() {
    FrameReader reader = new FrameReader(LARGEST, true);
    assertThatThrownBy(() -> reader.next(head(1 << 20)))
        .hasMessage("a first message of 1048576 bytes exceeds the limit of 64");
  }

  @Test
  void takesLongerMessagesAfterAHello() throws IOException {
    FrameReader reader = new FrameReader(LARGEST, true);
    assertThat(reader.next(WireFrame.hello(WireService.SESSION))).isPresent();
    assertThat(reader.next(WireFrame.bytes(WireFrame.Kind.MESSAGE, new byte[1_000]))).isPresent();
  }

  private static ByteBuffer head(int length) {
    return ByteBuffer.allocate(WireFrame.HEAD).putInt(length).put((byte) 1).flip();
  }
}
