package dev.incumbent.fence.files;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ContentFence;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A fence for a directory on a local POSIX file system. A leader replaces files and appends to logs
 * through {@link #as(Leadership)}.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-3">S-3 and S-4</a> for writes through {@link
 * FencedDirectory}. A claim aborts unfinished replacements, and seals each log after its last
 * acknowledged record. It takes no lock, so it never waits for a paused process. It also deletes
 * the unfinished files of dead processes.
 *
 * <p>Not guaranteed: fencing of writes that bypass this class; atomicity across several files; any
 * network or FUSE file system, of which the known types are rejected. A system call that hangs on a
 * failing disk can outlast the claim's deadline.
 *
 * <p>Thread-safe. Any number of processes on one host can open the same directory.
 *
 * <p>If another user's process, such as a run by hand as root, is killed during a write, later
 * claims fail with "permission denied". Give its directory in {@code .incumbent/staging} to the
 * candidates' user with {@code chown}.
 *
 * <p>To run candidates as several users, give them a common group, a set-group-ID directory and the
 * umask 007. Set the directory's group before you create the fence, or new files will not get it.
 *
 * <p>A replaced file loses its ACLs and extended attributes. The fence does not cover a disk that
 * acknowledges a sync before the data is durable. Only ext4 is tested, and power loss is not.
 */
public final class FileFence implements ContentFence {
  private record AppenderKey(GrantId grant, Path log) {}

  private final FenceDirectory directory;
  private final String name;
  private final Map<AppenderKey, LogAppender> appenders = new ConcurrentHashMap<>();

  private FileFence(Path root, String name) {
    this.directory = new FenceDirectory(root);
    this.name = Names.require("fence name", name);
  }

  /**
   * Returns the fence of a directory, without accessing it. The fence's name is {@code file:}
   * followed by the last element of the path.
   */
  public static FileFence of(Path directory) {
    Path last = directory.toAbsolutePath().normalize().getFileName();
    return of(directory, "file:" + (last == null ? "/" : last));
  }

  /**
   * Returns the fence of a directory, without accessing it.
   *
   * @param name the fence's name within its election, which all candidates must agree on
   */
  public static FileFence of(Path directory, String name) {
    return new FileFence(directory.toAbsolutePath(), name);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String scope() {
    return directory.root().toString();
  }

  /** Returns the leader's access to the directory. Its writes delay the release (S-5). */
  public FencedDirectory as(Leadership leadership) {
    return new FencedDirectory(
        this, directory, WriterIdentity.of(leadership), Optional.of(leadership));
  }

  /**
   * Returns access for a writer whose leadership is held elsewhere, such as in a parent process, or
   * {@linkplain WriterIdentity#of(Leadership) was asked to stop}. If it appends, call {@link
   * #release} or {@link #close} afterwards.
   */
  public FencedDirectory as(WriterIdentity writer) {
    return new FencedDirectory(this, directory, writer, Optional.empty());
  }

  @Override
  public void replace(WriterIdentity writer, String name, InputStream content) throws IOException {
    LocalFiles.requireLocal(directory.root());
    as(writer).replace(name, content::transferTo);
  }

  /**
   * Passes each record of a log to {@code reader}, oldest first. A log that was never written is
   * empty. This needs no leadership.
   *
   * <p>After a claim has returned, the records of all earlier leaders are final. Any other reader
   * can see a last record that is not acknowledged, and that a seal then excludes.
   *
   * @throws IOException also if a record other than a segment's last fails its checksum. An invalid
   *     last record cannot be distinguished from a torn append, and is skipped
   */
  public void readLog(String log, Consumer<byte[]> reader) throws IOException {
    LogSegments.read(LocalFiles.child(directory.logs(), log), reader);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Also creates the directory. If an earlier fence there was lost, the new one starts at the
   * highest token of which the directory has a trace.
   */
  @Override
  public boolean create(TokenSpace space) {
    Names.require("cluster id", space.cluster());
    return change("created", Duration.ofMinutes(1)).create(space);
  }

  @Override
  public Optional<FenceState> findState() {
    try {
      return directory.findState();
    } catch (IOException e) {
      FailureCode code =
          e instanceof AccessDeniedException ? FailureCode.REJECTED : FailureCode.UNAVAILABLE;
      String message = "cannot read fence scope '" + scope() + "': " + LocalFiles.describe(e);
      throw Failure.of(code, message).toException();
    }
  }

  @Override
  public void claim(Claim claim) {
    LocalFiles.requireLocal(directory.root());
    new HeadChange(directory, "claimed", claim.remaining(), FailureCode.LEADERSHIP_LOST)
        .claim(claim);
  }

  @Override
  public long move(TokenSpace to, OptionalLong floor, Duration atMost) {
    Names.require("cluster id", to.cluster());
    return change("moved", atMost).move(to, floor);
  }

  private HeadChange change(String verb, Duration atMost) {
    LocalFiles.requireLocal(directory.root());
    long start = System.nanoTime();
    return new HeadChange(
        directory,
        verb,
        () -> atMost.minusNanos(System.nanoTime() - start),
        FailureCode.UNAVAILABLE);
  }

  /** Checks that the fence exists and is on a supported file system. */
  @Override
  public void rehearse() throws IOException {
    LocalFiles.requireLocal(directory.root());
    var _ = directory.requireState();
  }

  LogAppender appender(GrantId grant, Path log) {
    return appenders.computeIfAbsent(
        new AppenderKey(grant, log), _ -> new LogAppender(directory, log));
  }

  /** Closes the log segments of that grant. The next claim seals them. */
  @Override
  public void release(GrantId grant) {
    closeAppenders(grant::equals);
  }

  /** Closes all log segments that are open. */
  @Override
  public void close() {
    closeAppenders(_ -> true);
  }

  private void closeAppenders(Predicate<GrantId> which) {
    appenders.forEach((key, appender) -> {
      if (which.test(key.grant())) {
        appender.close();
        appenders.remove(key);
      }
    });
  }
}
