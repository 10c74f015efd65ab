package dev.incumbent.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Rejects an empty pipe, which is all that a reader sees of a producer that fails early. */
public final class PipedInput {
  private PipedInput() {}

  /** Whether the file can be a program's output, as with {@code <(…)} or a named pipe. */
  public static boolean isPipe(Path file) {
    return !Files.isRegularFile(file) && !file.equals(Path.of("/dev/null"));
  }

  /** False only if the standard input is known to be redirected from a regular file. */
  public static boolean isStdinPipe() {
    return isPipe(Path.of("/dev/stdin"));
  }

  /**
   * Waits for the first byte, and returns the whole stream.
   *
   * @param what the noun for what is stored
   * @param remedy the command that stores an empty one
   * @throws CommandFailedException if the stream is empty
   */
  public static InputStream requireContent(InputStream pipe, String what, String remedy)
      throws IOException {
    PushbackInputStream whole = new PushbackInputStream(pipe);
    int first = whole.read();
    if (first < 0) {
      throw CommandFailedException.badInput(
          "the piped input is empty, as if its producer had failed, so nothing was written."
              + " To store an empty %s on purpose, run: %s".formatted(what, remedy));
    }
    whole.unread(first);
    return whole;
  }
}
