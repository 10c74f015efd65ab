package dev.incumbent.cli.server;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.client.SessionCoordinator;
import dev.incumbent.cluster.folder.DirectorySync;
import dev.incumbent.cluster.node.OfflineBackup;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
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
      description = "The file to create, or - for stdout, which needs as much space in $TMPDIR.")
  private Path file = Path.of("");

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Read the data directory of a stopped node instead of contacting the cluster. Use this"
              + " when a majority of the nodes is permanently lost. The directory is not changed."
              + " Needs up to three times the backup's size on disk while it runs.")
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
    Taken taken;
    try {
      taken = toFile(directory, target);
    } catch (IOException e) {
      throw unwritable(directory, e, "specify a file elsewhere");
    }
    options.output().answer(() -> file + ": " + taken.size() + taken.end(), () -> object(taken));
  }

  private Taken toFile(Path directory, Path target) throws IOException {
    Path partial = Files.createTempFile(directory, target.getFileName().toString(), ".partial");
    partial.toFile().deleteOnExit();
    Taken taken;
    try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
      taken = take(channel, directory);
      channel.force(true);
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
    // Windows cannot open a directory.
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      DirectorySync.system().sync(directory);
    }
    return taken;
  }

  /**
   * Goes through a temporary file. A pipe cannot take back a backup that starts again on another
   * node, and a node disconnects a reader that pauses.
   */
  private void toStdout() {
    Path configured = Path.of(System.getProperty("java.io.tmpdir"));
    // A container with a read-only root usually has a writable /dev/shm.
    Path directory =
        Stream.of(configured, Path.of("/dev/shm"))
            .filter(Files::isWritable)
            .findFirst()
            .orElse(configured);
    PrintStream out = options.surroundings().out();
    Taken taken;
    try (FileChannel channel = scratch(directory)) {
      taken = take(channel, directory);
      Channels.newInputStream(channel.position(0)).transferTo(out);
    } catch (IOException e) {
      throw unwritable(directory, e, "set TMPDIR to another directory");
    }
    if (out.checkError()) {
      throw CommandFailedException.failed(
          "stdout is closed or its disk is full, so the backup is incomplete");
    }
    options.output().note("wrote " + taken.size() + " to stdout" + taken.end());
  }

  private record Taken(long bytes, Optional<OfflineBackup> offline) {
    String size() {
      return bytes + " bytes";
    }

    String end() {
      return offline
          .map(it -> " (last log entry: term " + it.term() + ", index " + it.index() + ")")
          .orElse("");
    }
  }

  /**
   * @param directory where a scratch file may be created
   */
  private Taken take(FileChannel channel, Path directory) throws IOException {
    try {
      if (data.isEmpty()) {
        download(channel);
        return new Taken(channel.size(), Optional.empty());
      }
      try (FileChannel values = scratch(directory)) {
        OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
        OfflineBackup backup = OfflineBackup.write(data.get(), out, values);
        return new Taken(channel.size(), Optional.of(backup));
      }
    } catch (UncheckedIOException | CompletionException e) {
      if ((e instanceof CompletionException ? e.getCause() : e)
          instanceof UncheckedIOException io) {
        throw io.getCause();
      }
      throw e;
    }
  }

  private void download(FileChannel channel) {
    ObjLongConsumer<Bytes> sink =
        (piece, offset) -> {
          try {
            Channels.newOutputStream(channel.truncate(offset)).write(piece.toArray());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    try (Coordinator coordinator = options.connectToRead()) {
      Waiting.on(
          coordinator
              .unwrap(SessionCoordinator.class)
              .map(it -> it.backup(sink))
              .orElseGet(
                  () -> coordinator.elections().backup().thenAccept(all -> sink.accept(all, 0))));
    }
  }

  /**
   * Opens a file that only this user can read, and that disappears even if the process is killed.
   */
  private static FileChannel scratch(Path directory) throws IOException {
    return FileChannel.open(
        Files.createTempFile(directory, "incumbent-backup", ".tmp"),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  private static CommandFailedException unwritable(
      Path directory, IOException why, String otherwise) {
    return CommandFailedException.failed(
        "the backup cannot be written in %s: %s. Make sure that it is writable and has enough space, or %s"
            .formatted(
                directory,
                why instanceof AccessDeniedException ? "Permission denied" : why.getMessage(),
                otherwise));
  }

  private JsonObject object(Taken taken) {
    JsonObject object = new JsonObject();
    object.addProperty("file", file.toString());
    object.addProperty("bytes", taken.bytes());
    taken.offline().ifPresent(it -> object.addProperty("term", it.term()));
    taken.offline().ifPresent(it -> object.addProperty("index", it.index()));
    return object;
  }
}
