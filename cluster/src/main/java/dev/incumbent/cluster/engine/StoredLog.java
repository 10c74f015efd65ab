package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.engine.CommitFile.Progress;
import dev.incumbent.cluster.folder.DirectorySync;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jetbrains.annotations.ApiStatus;

/**
 * Reads the snapshot and the log of an engine that is not running. It changes no file.
 *
 * <p>Guarantees (S-11): it rejects files that are damaged, or that lack a term or an entry which
 * the {@link CommitFile} has recorded.
 *
 * <p>Threads: blocks on the disk. The caller keeps engines out of the directory.
 */
@ApiStatus.Internal
public final class StoredLog {
  private final Path group;
  private final Path log;
  private final CommitFile commitFile;
  private final int maxEntryBytes;

  /** The last entry of a log, committed or not; -1 for both if there is none. */
  public record End(long term, long index) {}

  /**
   * Creates a reader for a group's log in an engine's directory, written with the default limits.
   */
  public StoredLog(Path directory, UUID groupId) {
    this(directory, groupId.toString(), RatisSettings.maxStoredEntryBytes(EngineLimits.defaults()));
  }

  StoredLog(Path directory, String groupName, int maxEntryBytes) {
    this.group = directory.resolve(groupName);
    this.log = group.resolve("current");
    this.commitFile = new CommitFile(directory);
    this.maxEntryBytes = maxEntryBytes;
  }

  /**
   * Checks that an engine may start on these files.
   *
   * @throws IOException naming what is damaged or missing
   */
  public void check() throws IOException {
    var _ = inspect();
  }

  /** As {@link #check}; returns the repairs that a crash has made necessary. */
  LogCheck inspect() throws IOException {
    SnapshotFiles snapshots = snapshots();
    Optional<SnapshotFiles.Snapshot> newest = snapshots.newest();
    if (newest.isPresent()) {
      snapshots.verify(newest.get());
    }
    return scan(newest, _ -> {});
  }

  /**
   * Checks the files, and gives a machine the newest snapshot and every entry after it. That
   * includes entries which were never committed.
   */
  public End replay(ReplicatedMachine machine) throws IOException {
    check();
    SnapshotFiles snapshots = snapshots();
    Optional<SnapshotFiles.Snapshot> newest = snapshots.newest();
    End[] end = {new End(-1, -1)};
    if (newest.isPresent()) {
      SnapshotFiles.Snapshot found = newest.get();
      snapshots.read(found, in -> machine.restore(in, found.term(), found.index()));
      end[0] = new End(found.term(), found.index());
    }
    var _ =
        scan(
            newest,
            entry -> {
              if (entry.hasStateMachineLogEntry()) {
                byte[] data = entry.getStateMachineLogEntry().getLogData().toByteArray();
                if (!AppliedMembers.isAnnouncement(data)) {
                  machine.apply(entry.getTerm(), entry.getIndex(), data);
                }
              }
              end[0] = new End(entry.getTerm(), entry.getIndex());
            });
    return end[0];
  }

  /** A crash during an installation can leave the snapshots moved aside. */
  private SnapshotFiles snapshots() throws IOException {
    Path directory = group.resolve("sm");
    if (!Files.exists(directory) && Files.isDirectory(group)) {
      try (DirectoryStream<Path> aside = Files.newDirectoryStream(group, "sm.tmp*")) {
        for (Path old : aside) {
          return new SnapshotFiles(old, DirectorySync.system());
        }
      }
    }
    return new SnapshotFiles(directory, DirectorySync.system());
  }

  private LogCheck scan(Optional<SnapshotFiles.Snapshot> snapshot, Consumer<LogEntryProto> entries)
      throws IOException {
    long snapshotIndex = snapshot.map(SnapshotFiles.Snapshot::index).orElse(-1L);
    LogCheck check = new LogCheck(log, snapshotIndex, maxEntryBytes, entries);
    long lastIndex = check.scan();
    Progress recorded = commitFile.read();
    requireEntries(lastIndex, recorded);
    requireVote(lastIndex, recorded.term());
    return check;
  }

  private void requireEntries(long lastIndex, Progress recorded) throws IOException {
    if (lastIndex < recorded.index()) {
      throw new IOException(
          ("The Raft log in %s %s, but %s records that this node had committed entry %s, so files"
                  + " were deleted, truncated or replaced by older ones")
              .formatted(
                  group,
                  lastIndex < 0 ? "is empty" : "ends at entry " + lastIndex,
                  commitFile.path(),
                  recorded.index()));
    }
    // Detects a deleted log where the commit file is missing too. Ratis writes this file when it
    // applies an entry.
    Path configuration = log.resolve("raft-meta.conf");
    if (lastIndex < 0 && recorded.equals(Progress.NONE) && isOfAppliedEntry(configuration)) {
      throw new IOException(
          "The Raft log in %s is empty, but %s shows that it had entries, so files were deleted"
              .formatted(group, configuration));
    }
  }

  /** The configuration of a received snapshot is written before the snapshot is in place. */
  private static boolean isOfAppliedEntry(Path configuration) throws IOException {
    if (!Files.exists(configuration)) {
      return false;
    }
    try {
      LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(configuration));
      return !entry.hasConfigurationEntry() || entry.getTerm() != AppliedMembers.NO_TERM;
    } catch (InvalidProtocolBufferException _) {
      return true;
    }
  }

  private void requireVote(long lastIndex, long recordedTerm) throws IOException {
    Path file = log.resolve(LogCheck.VOTE_FILE);
    if (!Files.exists(file) && (lastIndex >= 0 || recordedTerm > 0)) {
      throw new IOException(
          "Directory %s has no %s: this node's term and vote are lost"
              .formatted(log, LogCheck.VOTE_FILE));
    }
    long term = KeptVote.term(file);
    if (term < recordedTerm) {
      throw new IOException(
          ("File %s has term %s, but %s records that this node had reached term %s, so its vote"
                  + " is lost")
              .formatted(file, term, commitFile.path(), recordedTerm));
    }
  }
}
