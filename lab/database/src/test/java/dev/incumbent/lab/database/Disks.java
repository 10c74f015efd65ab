package dev.incumbent.lab.database;

import dev.incumbent.hosts.Shell;
import dev.incumbent.kit.store.StoreServer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives each database server its own directory, or its own small file system that can fill up. */
final class Disks {
  /** Unmounts when stdin closes, which it also does if this JVM is killed. */
  private static final String MOUNT =
      "mount -t tmpfs -o size=512m disk \"$0\" 2>&1 || exit; exec >&-; read -r _; umount -l \"$0\"";

  interface Starter<T> {
    T start(Path data) throws Exception;
  }

  private final Path parent;
  private final boolean canFill;
  private final Map<StoreServer, Path> directories = new HashMap<>();
  private final Map<Path, Process> mounts = new HashMap<>();

  Disks(Path parent, boolean canFill) {
    this.parent = parent.toAbsolutePath();
    this.canFill = canFill;
  }

  /**
   * Where the servers log: on none of their disks, so that a log neither fills up nor is removed.
   */
  Path logDirectory() {
    return parent;
  }

  <T extends StoreServer> T start(Starter<T> starter) throws Exception {
    Path directory = Files.createTempDirectory(parent, "disk-");
    if (canFill) {
      mount(directory);
    }
    T server = starter.start(directory.resolve("data"));
    directories.put(server, directory);
    return server;
  }

  private void mount(Path directory) throws IOException {
    Process mount = new ProcessBuilder("setsid", "sh", "-c", MOUNT, directory.toString()).start();
    String errors = new String(mount.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!errors.isEmpty()) {
      throw new IllegalStateException(
          "FULL_DISK cannot mount a file system. Run as root, or choose other faults. " + errors);
    }
    mounts.put(directory, mount);
  }

  void fill(StoreServer server) throws IOException {
    Path directory = directories.get(server);
    if (!mounts.containsKey(directory)) {
      throw new IllegalStateException(directory + " is not a file system of its own");
    }
    byte[] block = new byte[1 << 20];
    try (OutputStream filler = Files.newOutputStream(filler(server))) {
      while (true) {
        filler.write(block);
      }
    } catch (IOException e) {
      if (Files.getFileStore(directory).getUsableSpace() >= block.length) {
        throw e;
      }
    }
  }

  void free(StoreServer server) throws IOException {
    Files.delete(filler(server));
  }

  private Path filler(StoreServer server) {
    return directories.get(server).resolve("filler");
  }

  /** Deletes the data of a server that has stopped. */
  void remove(StoreServer server) throws Exception {
    Path directory = directories.remove(server);
    Process mount = mounts.remove(directory);
    if (mount != null) {
      mount.getOutputStream().close();
      mount.waitFor();
    }
    Shell.run("rm", "-rf", directory.toString());
  }

  void close() throws Exception {
    for (StoreServer server : List.copyOf(directories.keySet())) {
      remove(server);
    }
  }
}
