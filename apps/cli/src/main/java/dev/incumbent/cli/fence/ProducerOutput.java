package dev.incumbent.cli.fence;

import dev.incumbent.cli.ProcessText;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The standard output of a command. Unlike a pipe, it ends normally only if the command exits with
 * 0. The command starts at the first read, so it does not start for a write that is rejected early.
 */
final class ProducerOutput extends InputStream {
  private final List<String> command;
  private volatile @Nullable Process process;

  ProducerOutput(List<String> command) {
    command.forEach(word -> ProcessText.requireEncodable("the command", word));
    this.command = List.copyOf(command);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    Process producer = process;
    if (producer == null) {
      producer =
          ProcessText.inCallerEnvironment(new ProcessBuilder(command))
              .redirectInput(Redirect.INHERIT)
              .redirectError(Redirect.INHERIT)
              .start();
      process = producer;
    }
    int count = producer.getInputStream().read(buffer, offset, length);
    if (count < 0) {
      requireSuccess(producer);
    }
    return count;
  }

  private void requireSuccess(Process producer) throws IOException {
    try {
      int code = producer.waitFor();
      if (code != 0) {
        throw new IOException("'" + command.getFirst() + "' exited with " + code);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "interrupted while waiting for '" + command.getFirst() + "'");
    }
  }

  /** Sends SIGTERM to a command that is still running. */
  @Override
  public void close() {
    Process producer = process;
    if (producer != null) {
      producer.destroy();
    }
  }
}
