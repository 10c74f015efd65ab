package dev.incumbent.cluster.folder;

import dev.incumbent.time.RandomSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/**
 * A node's data directory, which one process at a time can open. It holds the node's identity, its
 * start markers, the last marker of each peer, and the engine's directory.
 *
 * <p>Guarantees: every method that writes returns after the contents and the directory entries are
 * synced, and a file system that cannot sync directories is rejected (S-8). A directory is rejected
 * if it is damaged, has an unknown format, was found to be a copy (S-11), or is from an unfinished
 * restore. What it creates is closed to other users.
 *
 * <p>Not guaranteed: that a copy is detected. Only peers can detect one, by the start marker, which
 * the node increments while it runs.
 *
 * <p>Files: {@code node} (identity), {@code starts} (this node's markers), {@code peers} (each
 * peer's last marker), {@code refused} (why the node must never start again), {@code copy} (the
 * backup that the cluster was restored from, if any), {@code lock}, {@code raft/} and {@code
 * raft.committed} (the engine's), and {@code voter} once the engine has started.
 *
 * <p>Threads: thread-safe. Methods block on the disk, except {@link #identity} and those that
 * return a path.
 *
 * <p>Errors: a {@link dev.incumbent.error.RejectedException} explains why the directory cannot be
 * used and what to do. An {@link IOException} is a disk error.
 */
@ApiStatus.Internal
public final class DataDirectory implements AutoCloseable {
  private static final String REFUSED = "refused";
  private static final String RAFT = "raft";
  private static final String VOTER = "voter";

  private final Path path;
  private final DurableFiles files;
  private final DirectoryLock lock;
  private final IdentityFile identityFile;
  private final StartsFile starts;
  private final PeersFile peers;
  private volatile NodeIdentity identity;
  private Optional<RandomId> unsavedStart = Optional.empty();
  private boolean closed;

  private DataDirectory(Path path, DurableFiles files, DirectoryLock lock, NodeIdentity identity)
      throws IOException {
    this.path = path;
    this.files = files;
    this.lock = lock;
    this.identity = identity;
    this.identityFile = new IdentityFile(path.resolve(IdentityFile.NAME));
    this.starts = new StartsFile(path.resolve(StartsFile.NAME), files);
    this.peers = new PeersFile(path.resolve(PeersFile.NAME), files);
  }

  /**
   * Returns whether the directory is missing or has no node data, so that opening it creates a new
   * node.
   */
  public static boolean isEmpty(Path path) throws IOException {
    return entries(path).isEmpty();
  }

  /**
   * Reads the identity of the node in a directory without locking or changing it.
   *
   * @return empty if the directory is missing or empty
   */
  public static Optional<NodeIdentity> findIdentity(Path directory) throws IOException {
    Path file = directory.resolve(IdentityFile.NAME);
    if (Files.exists(file)) {
      return Optional.of(new IdentityFile(file).decode(Files.readAllBytes(file)));
    }
    SortedSet<String> others = entries(directory);
    others.remove(CopyFile.UNFINISHED);
    if (!others.isEmpty()) {
      throw StartRefusals.directory(
          directory,
          "has no file '" + IdentityFile.NAME + "' but contains " + others,
          "use an empty directory, or the complete data directory of a node");
    }
    return Optional.empty();
  }

  /**
   * Locks the directory and generates the marker of this start, which a member writes only in
   * {@link #saveStart}. If the directory is missing or empty, creates it with a random node id.
   */
  public static DataDirectory open(Path path, RandomSource random) throws IOException {
    return open(path, random, DirectorySync.system());
  }

  static DataDirectory open(Path path, RandomSource random, DirectorySync directories)
      throws IOException {
    Path directory = path.toAbsolutePath().normalize();
    DurableFiles files = new DurableFiles(directories);
    requireUsable(directory, files);
    DirectoryLock lock = DirectoryLock.take(directory);
    boolean opened = false;
    try {
      CopyFile.requireFinished(directory);
      DataDirectory data =
          new DataDirectory(directory, files, lock, identity(directory, files, random));
      requireNotRefused(directory);
      data.requireVotes();
      data.unsavedStart = Optional.of(RandomId.draw(random));
      if (data.identity.group().isEmpty()) {
        data.saveStart();
      }
      files.makeDirectories(data.raft());
      opened = true;
      return data;
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }

  static void requireUsable(Path directory, DurableFiles files) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw StartRefusals.directory(directory, "is not a directory", "specify a directory");
    }
    try {
      files.makeDirectories(directory);
      files.syncDirectory(directory);
    } catch (IOException e) {
      throw StartRefusals.directory(
          directory,
          "cannot be created, or its file system cannot sync directories (" + e + ")",
          "use a local file system on which synced data survives a power failure");
    }
  }

  /** Reads the identity, or creates one. The caller has the lock. */
  static NodeIdentity identity(Path directory, DurableFiles files, RandomSource random)
      throws IOException {
    Optional<NodeIdentity> found = findIdentity(directory);
    if (found.isPresent()) {
      return found.get();
    }
    Path file = directory.resolve(IdentityFile.NAME);
    NodeIdentity made = new NodeIdentity(RandomId.draw(random), Optional.empty());
    files.replace(file, new IdentityFile(file).encode(made));
    return made;
  }

  /** Lists the directory, without the entries that can exist before a node has been created. */
  private static SortedSet<String> entries(Path directory) throws IOException {
    SortedSet<String> names = new TreeSet<>();
    if (Files.isDirectory(directory)) {
      try (Stream<Path> entries = Files.list(directory)) {
        entries.forEach(entry -> names.add(entry.getFileName().toString()));
      }
    }
    names.remove("lock");
    names.remove(IdentityFile.NAME + ".tmp");
    names.remove("lost+found");
    return names;
  }

  /** Rejects the directory of a removed node, or a known copy. It takes no lock. */
  public static void requireNotRefused(Path path) throws IOException {
    Path file = path.resolve(REFUSED);
    if (Files.exists(file)) {
      throw StartRefusals.directory(
          path,
          "was rejected earlier and remains unusable: " + Files.readString(file).strip(),
          StartRefusals.REJOIN);
    }
  }

  private void requireVotes() throws IOException {
    if (Files.exists(path.resolve(VOTER)) && !hasData(raft())) {
      throw StartRefusals.directory(
          path,
          "has lost the node's votes, because '" + RAFT + "' is missing or empty",
          StartRefusals.REJOIN);
    }
  }

  private static boolean hasData(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return false;
    }
    try (Stream<Path> all = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
      return all.anyMatch(it -> Files.isRegularFile(it) && !it.toString().endsWith("lock"));
    }
  }

  /** Returns the absolute path of the directory. */
  public Path path() {
    return path;
  }

  /** Returns the directory of the engine's log, vote and snapshots. */
  public Path raft() {
    return raftIn(path);
  }

  /** Returns {@link #raft} for a data directory that is not open. */
  public static Path raftIn(Path directory) {
    return directory.resolve(RAFT);
  }

  /** Returns the node's identity without waiting for the disk. */
  public NodeIdentity identity() {
    return identity;
  }

  /**
   * Permanently makes the node a member of a newly formed cluster.
   *
   * @throws IllegalStateException if it is already a member, or the group does not list it
   */
  public synchronized void join(FormedCluster group) throws IOException {
    if (identity.group().isPresent() || group.member(identity.node()).isEmpty()) {
      throw new IllegalStateException("node " + identity.node() + " cannot join " + group);
    }
    store(new NodeIdentity(identity.node(), Optional.of(group)));
  }

  /**
   * Binds the node to a running cluster that is about to add it.
   *
   * @throws IllegalStateException if it has a group already
   */
  public synchronized void admit(FormedCluster group, NodeIdentity.Admission admission)
      throws IOException {
    requireOpen();
    if (identity.group().isPresent()) {
      throw new IllegalStateException("node " + identity.node() + " cannot join " + group);
    }
    store(new NodeIdentity(identity.node(), Optional.of(group), Optional.of(admission)));
  }

  /**
   * Stores a committed member list and format level, each only if it is newer than the stored one.
   * If the list removes this node, the directory is permanently rejected instead.
   *
   * @return whether the node was removed
   */
  public synchronized boolean update(
      FormedCluster.Revision revision, List<FormedCluster.Member> members) throws IOException {
    requireOpen();
    FormedCluster group = identity.group().orElseThrow().updated(revision, members);
    NodeIdentity next = new NodeIdentity(identity.node(), Optional.of(group), identity.admission());
    if (identity.isMember() && !next.isMember()) {
      refusePermanently("node " + identity.node() + " was removed from cluster " + group.cluster());
      return true;
    }
    if (!next.equals(identity)) {
      store(next);
    }
    return false;
  }

  private void store(NodeIdentity next) throws IOException {
    files.replace(path.resolve(IdentityFile.NAME), identityFile.encode(next));
    identity = next;
  }

  /** Returns the newest marker of each saved start, oldest first. Peers may store these. */
  public synchronized List<RandomId> starts() {
    return starts.starts();
  }

  /**
   * Returns {@link #starts} including the current start, even if it is not saved. Peers must not
   * store an unsaved marker.
   */
  public synchronized List<RandomId> startsIncludingUnsaved() {
    return Stream.concat(starts().stream(), unsavedStart.stream()).toList();
  }

  /**
   * Writes the marker of this start, unless it is already written. A start that fails before this
   * call leaves no marker, so a restart loop does not push the markers that peers remember out of
   * the list.
   */
  public synchronized void saveStart() throws IOException {
    requireOpen();
    if (unsavedStart.isPresent()) {
      starts.append(unsavedStart.get());
      unsavedStart = Optional.empty();
    }
  }

  /**
   * Increments the marker of the current start. Any earlier copy of the directory lacks the new
   * one.
   */
  public synchronized void moveMark() throws IOException {
    saveStart();
    starts.increment();
  }

  /**
   * Returns whether a list of starts contains the marker, or a later one of the same start. If not,
   * the directory is older than the marker.
   *
   * @param starts as returned by {@link #starts}
   */
  public static boolean hasMark(List<RandomId> starts, RandomId mark) {
    return starts.stream().anyMatch(start -> start.isFrom(mark));
  }

  /** Returns the last marker that was stored for the peer. */
  public synchronized Optional<RandomId> lastStartOf(RandomId peer) {
    return peers.lastStart(peer);
  }

  /** Durably stores the peer's newest marker. */
  public synchronized void storeStartOf(RandomId peer, RandomId start) throws IOException {
    requireOpen();
    peers.store(peer, start);
  }

  /**
   * Rejects a late write, because another node may have opened the directory since it was closed.
   */
  private void requireOpen() throws IOException {
    if (closed) {
      throw new IOException("data directory " + path + " is already closed");
    }
  }

  /**
   * Records that the engine has started to store votes. From then on, the directory is rejected if
   * they are missing.
   */
  public synchronized void noteVoter() throws IOException {
    Path file = path.resolve(VOTER);
    if (!Files.exists(file)) {
      files.replace(file, new byte[0]);
    }
  }

  /** Permanently rejects the directory: every later attempt to open it fails with this reason. */
  public synchronized void refusePermanently(String why) throws IOException {
    files.replace(path.resolve(REFUSED), (why + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the path of the backup that the cluster is restored from. The file may not exist. */
  public Path copy() {
    return copyIn(path);
  }

  /** Returns {@link #copy} for a data directory that is not open. */
  public static Path copyIn(Path directory) {
    return directory.resolve(CopyFile.NAME);
  }

  /** Waits for a write in progress, then releases the directory's lock. Idempotent. */
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    lock.close();
  }
}
