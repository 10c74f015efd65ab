package dev.incumbent.examples.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Stores elections as plain files in a directory, for processes on one machine. This is an example,
 * and is not meant for production.
 *
 * <p>Do not use it on network file systems (NFS, SMB, or a volume that several machines mount):
 * their locks and renames have weaker guarantees, so two processes could lead. It does not work on
 * Windows, which cannot sync a directory.
 *
 * <p>Each election is one file. A writer holds an operating system lock, which is released when its
 * process exits, and replaces the file atomically. A process that is killed at any point leaves
 * either the old record or the new one. A process that is paused while writing keeps the lock,
 * which blocks that election until the process resumes or is killed.
 */
final class FilesStore implements LeaseStore {
  private static final String SUFFIX = ".election";

  private final Path folder;
  private final Path clusterFile;
  private final Duration lockTimeout;
  private volatile Optional<StoredRecord> cluster = Optional.empty();

  /**
   * Performs no I/O.
   *
   * @param folder is never created here: if its disk is not mounted yet, that would create a
   *     different directory
   */
  FilesStore(Path folder, Duration callTimeout) {
    this.folder = folder;
    this.clusterFile = folder.resolve("cluster-id");
    this.lockTimeout = callTimeout.dividedBy(2);
  }

  @Override
  public StoreCapabilities capabilities() {
    return new StoreCapabilities(false, Duration.ofMillis(100), Duration.ofSeconds(1));
  }

  /** Stored as an extra record, which {@link #list} does not return. */
  @Override
  public String clusterId() {
    if (cluster.isEmpty()) {
      Bytes random = Bytes.utf8(UUID.randomUUID().toString());
      var _ = replace(clusterFile, "cluster-id", 0, new StoredRecord(1, 0, "", random));
      cluster = load(clusterFile);
    }
    return cluster.orElseThrow().body().toUtf8();
  }

  /**
   * Returns the record only once it is durable. A write may have been abandoned before its sync,
   * and the writer becomes the leader if it finds that write here.
   */
  @Override
  public Optional<StoredRecord> read(ElectionName election) {
    Optional<StoredRecord> found = load(file(folder, election));
    try {
      syncFolder();
    } catch (IOException e) {
      throw unavailable(folder, e);
    }
    requireSameFolder();
    return found;
  }

  @Override
  public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
    return replace(file(folder, election), election.value(), ifVersion, next);
  }

  @Override
  public List<ElectionName> list(String prefix, String after, int limit) {
    TreeSet<String> names = new TreeSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
      for (Path file : files) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
          names.add(in.readUTF());
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      throw unavailable(folder, e);
    }
    return names.tailSet(after, false).stream()
        .filter(name -> name.startsWith(prefix))
        .limit(limit)
        .map(ElectionName::new)
        .toList();
  }

  @Override
  public void onChange(Consumer<ElectionName> changed) {
    // This store is polled.
  }

  @Override
  public void close() {
    // Nothing stays open between calls.
  }

  /** Uses a hash, because election names can exceed the file name limit or differ only in case. */
  static Path file(Path folder, ElectionName election) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      byte[] hash = sha256.digest(election.value().getBytes(UTF_8));
      return folder.resolve(HexFormat.of().formatHex(hash) + SUFFIX);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** A leader whose directory was replaced is invisible to the other candidates. */
  private void requireSameFolder() {
    if (cluster.isPresent() && !load(clusterFile).equals(cluster)) {
      String message = folder + " was replaced while in use, so its leaders must stop";
      throw new LeadershipLostException(Failure.of(FailureCode.LEADERSHIP_LOST, message));
    }
  }

  private Optional<StoredRecord> load(Path file) {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      in.readUTF();
      String holder = in.readUTF();
      long token = in.readLong();
      long version = in.readLong();
      return Optional.of(new StoredRecord(version, token, holder, Bytes.copyOf(in.readAllBytes())));
    } catch (NoSuchFileException e) {
      if (Files.isDirectory(folder)) {
        return Optional.empty();
      }
      throw unavailable(file, e);
    } catch (IOException e) {
      throw unavailable(file, e);
    }
  }

  private boolean replace(Path file, String name, long ifVersion, StoredRecord next) {
    long begin = System.nanoTime();
    while (true) {
      Optional<Boolean> replaced = tryReplace(file, name, ifVersion, next);
      if (replaced.isPresent()) {
        return replaced.get();
      }
      if (System.nanoTime() - begin > lockTimeout.toNanos()) {
        throw unavailable(file, new IOException("another process has locked it"));
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  /** Empty if another process has the lock. */
  private Optional<Boolean> tryReplace(Path file, String name, long ifVersion, StoredRecord next) {
    boolean begun = false;
    // File locks belong to the process: a second thread closing the file would release the lock.
    synchronized (FilesStore.class) {
      try (FileChannel lock = FileChannel.open(Path.of(file + ".lock"), CREATE, WRITE)) {
        if (lock.tryLock() == null) {
          return Optional.empty();
        }
        requireSameFolder();
        if (load(file).map(StoredRecord::version).orElse(0L) != ifVersion) {
          return Optional.of(false);
        }
        Path written = Path.of(file + ".new");
        write(written, name, next);
        begun = true;
        Files.move(written, file, ATOMIC_MOVE);
        syncFolder();
        return Optional.of(true);
      } catch (IOException e) {
        if (!begun) {
          throw unavailable(file, e);
        }
        String message = "the outcome of the write to " + file + " is unknown: " + e;
        throw new OutcomeUnknownException(Failure.of(FailureCode.OUTCOME_UNKNOWN, message), e);
      }
    }
  }

  /** Writes the election, leader and token first, so that they are easy to see in the file. */
  private static void write(Path file, String name, StoredRecord next) throws IOException {
    try (FileOutputStream bytes = new FileOutputStream(file.toFile());
        DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeUTF(name);
      out.writeUTF(next.holder());
      out.writeLong(next.token());
      out.writeLong(next.version());
      out.write(next.body().toArray());
      bytes.getFD().sync();
    }
  }

  /** Makes renames in the directory durable. */
  private void syncFolder() throws IOException {
    try (FileChannel channel = FileChannel.open(folder, READ)) {
      channel.force(true);
    }
  }

  private UnavailableException unavailable(Path file, Exception e) {
    String message =
        Files.isDirectory(folder)
            ? file + " cannot be used: " + e
            : "directory " + folder + " does not exist: create it, or mount its disk";
    return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message), e);
  }
}
