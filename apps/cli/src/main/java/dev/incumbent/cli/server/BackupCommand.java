package dev.incumbent.cli.server;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.cluster.node.OfflineBackup;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Read the data directory of a stopped node instead of contacting the cluster. Use this"
              + " when a majority of the nodes is permanently lost. The directory is not changed.")
  private Optional<Path> data = Optional.empty();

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
    Path directory = target.getParent();
    if (Files.exists(target)) {
      throw CommandFailedException.badInput(
          "file '" + file + "' already exists: expected the name of a new file");
    }
    if (directory == null || !Files.isDirectory(directory)) {
      throw CommandFailedException.badInput("the directory of file '" + file + "' does not exist");
    }
    Taken taken = take();
    write(taken.bytes(), directory, target);
    options.output().answer(() -> file + ": " + taken.size() + taken.end(), () -> object(taken));
  }

  private void toStdout() {
    Taken taken = take();
    options.output().raw(taken.bytes().toArray());
    if (options.surroundings().out().checkError()) {
      throw CommandFailedException.failed(
          "stdout is closed or its disk is full, so the backup is incomplete");
    }
    options.output().note("wrote " + taken.size() + " to stdout" + taken.end());
  }

  private record Taken(Bytes bytes, Optional<OfflineBackup> offline) {
    String size() {
      return bytes.length() + " bytes";
    }

    String end() {
      return offline
          .map(it -> " (last log entry: term " + it.term() + ", index " + it.index() + ")")
          .orElse("");
    }
  }

  private Taken take() {
    if (data.isPresent()) {
      OfflineBackup backup = OfflineBackup.read(data.get());
      return new Taken(backup.bytes(), Optional.of(backup));
    }
    try (Coordinator coordinator = options.connect()) {
      return new Taken(Waiting.on(coordinator.elections().backup()), Optional.empty());
    }
  }

  private static void write(Bytes bytes, Path dir, Path target) {
    try {
      Path partial = Files.createTempFile(dir, target.getFileName().toString(), ".partial");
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
      // Windows cannot open a directory.
      if (dir.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        try (FileChannel directory = FileChannel.open(dir)) {
          directory.force(true);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonObject object(Taken taken) {
    JsonObject object = new JsonObject();
    object.addProperty("file", file.toString());
    object.addProperty("bytes", taken.bytes().length());
    taken.offline().ifPresent(it -> object.addProperty("term", it.term()));
    taken.offline().ifPresent(it -> object.addProperty("index", it.index()));
    return object;
  }
}
