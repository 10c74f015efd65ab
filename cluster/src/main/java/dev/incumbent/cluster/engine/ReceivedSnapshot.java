package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.folder.DirectorySync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Stages a snapshot that the leader is sending, in the directory from which Ratis installs it.
 *
 * <p>Ratis would write it under the lock that heartbeats and votes need, and would not sync it
 * before deleting the log that it replaces.
 *
 * <p>Threads: not thread-safe.
 */
final class ReceivedSnapshot {

  private final Path directory;
  private final DirectorySync sync;

  ReceivedSnapshot(Path directory, DirectorySync sync) {
    this.directory = directory;
    this.sync = sync;
  }

  /** Writes a chunk. After the last one, the whole snapshot is verified and on disk. */
  void add(SnapshotChunkProto piece) throws IOException {
    Path files = directoryOf(piece);
    if (piece.getRequestIndex() == 0) {
      deleteAllBut(files);
    }
    Files.createDirectories(files);
    for (FileChunkProto part : piece.getFileChunksList()) {
      Path file = files.resolve(Path.of(part.getFilename()).getFileName());
      write(file, part);
      if (part.getDone()) {
        complete(file, MD5Hash.newInstance(part.getFileDigest().toByteArray()));
      }
    }
    if (piece.getDone()) {
      sync.sync(files);
    }
  }

  private Path directoryOf(SnapshotChunkProto piece) {
    return directory.resolve("snapshot-" + UUID.fromString(piece.getRequestId()));
  }

  /** Returns the Raft configuration, if any, of the snapshot that this chunk has completed. */
  Optional<LogEntryProto> configuration(SnapshotChunkProto last) throws IOException {
    Path name = Path.of(last.getFileChunks(0).getFilename()).getFileName();
    return SnapshotFiles.configuration(
        directoryOf(last).resolve(name), last.getTermIndex().getIndex());
  }

  /** Deletes abandoned transfers, which would otherwise fill the disk. */
  private void deleteAllBut(Path files) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> others = Files.newDirectoryStream(directory)) {
      for (Path other : others) {
        if (!other.equals(files)) {
          GroupDirectory.deleteTree(other);
        }
      }
    }
  }

  private static void write(Path file, FileChunkProto part) throws IOException {
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (out.size() < part.getOffset()) {
        throw new IOException(
            "%s has %s bytes, but the next chunk starts at offset %s"
                .formatted(file, out.size(), part.getOffset()));
      }
      out.truncate(part.getOffset()).position(part.getOffset());
      ByteBuffer data = part.getData().asReadOnlyByteBuffer();
      while (data.hasRemaining()) {
        out.write(data);
      }
    }
  }

  private void complete(Path file, MD5Hash expected) throws IOException {
    MD5Hash found = MD5FileUtil.computeMd5ForFile(file.toFile());
    if (!found.equals(expected)) {
      throw new IOException(
          "%s arrived with the digest %s instead of %s".formatted(file, found, expected));
    }
    sync.force(file);
    MD5FileUtil.saveMD5File(file.toFile(), found);
  }
}
