package dev.incumbent.core.codec;

/**
 * Thrown when bytes do not match their format, or a value is too large for it.
 *
 * <p>The operation produces no partial result. The message gives the position and what was expected
 * there, but never the bytes, which may be secret.
 */
public final class CodecException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long position;

  /**
   * @param position the offset in bytes from the start of the input or output
   * @param expected what was expected there
   */
  public CodecException(long position, String expected) {
    this("at byte " + position + ": expected " + expected, position);
  }

  private CodecException(String message, long position) {
    super(message);
    this.position = position;
  }

  /**
   * Rejects an unknown format version: "log entry format 7 is unknown: this node reads 1".
   *
   * @param what the format's name: "log entry", "snapshot" or "message"
   */
  public static CodecException unknownFormat(String what, int found, int known) {
    return new CodecException(
        what + " format " + found + " is unknown: this node reads " + known, 0);
  }

  /** Rejects well-formed bytes that encode an invalid value. */
  static CodecException badValue(long position, String what, Throwable cause) {
    CodecException refusal = new CodecException(position, what + ": " + cause.getMessage());
    refusal.initCause(cause);
    return refusal;
  }

  /** The offset in bytes from the start; 0 for an unknown format. */
  public long position() {
    return position;
  }
}
