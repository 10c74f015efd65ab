package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code backup}: writes the coordinator's whole state to a file. */
@Command(
    name = "backup",
    description =
        "Writes a consistent snapshot of the built-in cluster's replicated state to a "
            + "new file.")
public final class BackupCommand implements Runnable {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The file to create, or - for stdout.")
  private Path file = Path.of("");

  private final GlobalOptions options;

  public BackupCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    if (file.toString().equals("-")) {
      toStdout();
      return;
    }
    Path target = file.toAbsolutePath();
    Path folder = target.getParent();
    if (Files.exists(target)) {
      throw CommandFailedException.badInput(
          "file '" + file + "' already exists: expected the name of a new file");
    }
    if (folder == null || !Files.isDirectory(folder)) {
      throw CommandFailedException.badInput("the directory of file '" + file + "' does not exist");
    }
    try (Coordinator coordinator = options.connect()) {
      Bytes bytes = Waiting.on(coordinator.elections().backup());
      write(bytes, folder, target);
      options.output().answer(() -> file + ": " + bytes.length() + " bytes", () -> object(bytes));
    }
  }

  private void toStdout() {
    try (Coordinator coordinator = options.connect()) {
      Bytes bytes = Waiting.on(coordinator.elections().backup());
      options.output().raw(bytes.toArray());
      if (options.surroundings().out().checkError()) {
        throw new CommandFailedException(
            ExitCode.FAILED,
            Failure.of(
                FailureCode.UNAVAILABLE,
                "stdout is closed or its disk is full, so the backup is incomplete"));
      }
      options.output().note("wrote " + bytes.length() + " bytes to stdout");
    }
  }

  private static void write(Bytes bytes, Path folder, Path target) {
    try {
      Path partial = Files.createTempFile(folder, target.getFileName().toString(), ".partial");
      try {
        try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
          ByteBuffer buffer = ByteBuffer.wrap(bytes.toArray());
          while (buffer.hasRemaining()) {
            channel.write(buffer);
          }
          channel.force(true);
        }
        Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(partial);
      }
      try (FileChannel directory = FileChannel.open(folder)) {
        directory.force(true);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonObject object(Bytes bytes) {
    JsonObject object = new JsonObject();
    object.addProperty("file", file.toString());
    object.addProperty("bytes", bytes.length());
    return object;
  }
}
