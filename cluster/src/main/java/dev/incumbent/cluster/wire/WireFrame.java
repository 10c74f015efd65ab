package dev.incumbent.cluster.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** A received frame. */
final class WireFrame {

  /** The type of a frame, with its number on the wire. */
  enum Kind {
    HELLO(0),
    MESSAGE(1),
    PING(2),
    PONG(3),
    END(4);

    private final byte number;

    Kind(int number) {
      this.number = (byte) number;
    }
  }

  /** The size of a frame's header, in bytes. */
  static final int HEAD = Integer.BYTES + 1;

  /** The maximum size of a hello, including in future versions. */
  static final int MAX_HELLO = 64;

  private static final byte[] MAGIC = "INCUMBENT".getBytes(StandardCharsets.US_ASCII);

  /** The code that starts the text of an end frame which rejects a credential. */
  private static final String DENIED = "denied: ";

  private static final Kind[] KINDS = Kind.values();

  private final Kind kind;
  private final byte[] body;

  /**
   * @param body not copied
   */
  WireFrame(Kind kind, byte[] body) {
    this.kind = kind;
    this.body = body;
  }

  static Kind kind(byte number) throws IOException {
    for (Kind kind : KINDS) {
      if (kind.number == number) {
        return kind;
      }
    }
    throw new IOException("unknown frame kind " + number + ": expected 0 to " + Kind.END.number);
  }

  static ByteBuffer bytes(Kind kind, byte[] body) {
    return ByteBuffer.allocate(HEAD + body.length)
        .putInt(body.length)
        .put(kind.number)
        .put(body)
        .flip();
  }

  static ByteBuffer hello(WireService service) {
    return hello(service, service.versions());
  }

  /** Omits the highest version if there is only one, as 0.13.0 does. */
  static ByteBuffer hello(WireService service, ProtocolVersions spoken) {
    boolean isOne = spoken.lowest() == spoken.highest();
    byte[] body = Arrays.copyOf(MAGIC, MAGIC.length + (isOne ? 2 : 3));
    body[MAGIC.length] = (byte) spoken.lowest();
    body[MAGIC.length + 1] = service.number();
    if (!isOne) {
      body[MAGIC.length + 2] = (byte) spoken.highest();
    }
    return bytes(Kind.HELLO, body);
  }

  static ByteBuffer end(String why) {
    return bytes(Kind.END, why.getBytes(StandardCharsets.UTF_8));
  }

  static ByteBuffer denial(String why) {
    return end(DENIED + why);
  }

  /** The reason, if this end frame rejects a credential or the lack of one. */
  Optional<String> denial() {
    return Optional.of(text())
        .filter(text -> text.startsWith(DENIED))
        .map(text -> text.substring(DENIED.length()));
  }

  Kind kind() {
    return kind;
  }

  byte[] body() {
    return body;
  }

  String text() {
    return new String(body, StandardCharsets.UTF_8);
  }

  /** Returns the requested service. Throws unless this is a hello with a supported version. */
  WireService requireHello() throws IOException {
    int length = MAGIC.length;
    if (kind != Kind.HELLO
        || body.length < length + 2
        || !Arrays.equals(body, 0, length, MAGIC, 0, length)) {
      throw new IOException("the connection does not start with a hello frame");
    }
    WireService service = WireService.of(body[length + 1]);
    int lowest = Byte.toUnsignedInt(body[length]);
    int highest = body.length == length + 2 ? lowest : Byte.toUnsignedInt(body[length + 2]);
    if (lowest > highest
        || service.versions().common(new ProtocolVersions(lowest, highest)).isEmpty()) {
      throw new IOException(
          "wire version %s of %s is not supported: this node supports %s"
              .formatted(
                  lowest >= highest ? lowest : lowest + " to " + highest,
                  service,
                  service.versions()));
    }
    return service;
  }
}
