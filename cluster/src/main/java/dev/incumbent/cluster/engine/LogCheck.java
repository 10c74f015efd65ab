package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Checks the files of a log: it may have lost a torn last entry, and nothing else. {@link #scan}
 * only reads; {@link #repair} then cleans up what a crash has left behind.
 *
 * <p>A power loss can leave a torn last entry. It was never acknowledged, so it is truncated and
 * logged. So is data after the last entry in a closed file's name: entries that a new leader has
 * replaced are truncated before the file is renamed, and a power loss can undo the truncation
 * alone. Anything else that is missing or damaged may have been acknowledged, and is an error that
 * names the file and the offset. {@link StoredLog} detects entries that are missing from the end.
 */
final class LogCheck {

  private static final System.Logger LOG = System.getLogger(LogCheck.class.getName());

  private static final Pattern OPEN = Pattern.compile("log_inprogress_(\\d+)");
  private static final Pattern CLOSED = Pattern.compile("log_(\\d+)-(\\d+)");
  static final String VOTE_FILE = "raft-meta";

  private final Path directory;
  private final long snapshotIndex;
  private final int maxEntryBytes;
  private final Consumer<LogEntryProto> entries;
  private final List<Repair> repairs = new ArrayList<>();

  /**
   * @param directory the log's directory
   * @param snapshotIndex the last entry in the newest snapshot, or -1
   * @param maxEntryBytes the maximum size of an entry on disk
   * @param entries receives each intact entry after the snapshot, in order
   */
  LogCheck(Path directory, long snapshotIndex, int maxEntryBytes, Consumer<LogEntryProto> entries) {
    this.entries = entries;
    this.directory = directory;
    this.snapshotIndex = snapshotIndex;
    this.maxEntryBytes = maxEntryBytes;
  }

  /** A log file, and the index range in its name. */
  private record Segment(Path file, long first, OptionalLong last) {}

  private interface Repair {
    void run() throws IOException;
  }

  /** Returns the index of the last entry in the log or the snapshot, or -1. */
  long scan() throws IOException {
    List<Segment> segments = withoutCovered(segments());
    if (segments.isEmpty()) {
      return snapshotIndex;
    }
    long expected = Math.min(segments.getFirst().first(), snapshotIndex + 1);
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      if (segment.first() != expected) {
        throw new IOException(
            "Log entries %s to %s are missing before %s"
                .formatted(expected, segment.first() - 1, segment.file()));
      }
      expected = check(segment, i == segments.size() - 1) + 1;
    }
    if (expected <= snapshotIndex) {
      // The open segment ends before the snapshot. Ratis would append to it and leave a gap.
      repairs.add(() -> deleteCovered(segments.getLast()));
    }
    return Math.max(expected - 1, snapshotIndex);
  }

  void repair() throws IOException {
    for (Repair repair : repairs) {
      repair.run();
    }
  }

  private List<Segment> segments() throws IOException {
    List<Segment> found = new ArrayList<>();
    if (!Files.isDirectory(directory)) {
      return found;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "log_*")) {
      for (Path file : files) {
        Matcher open = OPEN.matcher(file.getFileName().toString());
        Matcher closed = CLOSED.matcher(file.getFileName().toString());
        if (open.matches()) {
          found.add(new Segment(file, Long.parseLong(open.group(1)), OptionalLong.empty()));
        } else if (closed.matches()) {
          OptionalLong last = OptionalLong.of(Long.parseLong(closed.group(2)));
          found.add(new Segment(file, Long.parseLong(closed.group(1)), last));
        }
      }
    }
    found.sort(Comparator.comparingLong(Segment::first));
    return found;
  }

  /** A crash while a snapshot was installed can leave files that the snapshot replaces. */
  private List<Segment> withoutCovered(List<Segment> segments) {
    List<Segment> kept = new ArrayList<>();
    for (Segment segment : segments) {
      if (segment.last().isPresent() && segment.last().getAsLong() <= snapshotIndex) {
        repairs.add(() -> deleteCovered(segment));
      } else {
        kept.add(segment);
      }
    }
    return kept;
  }

  private void deleteCovered(Segment segment) throws IOException {
    LOG.log(
        System.Logger.Level.INFO,
        "Deleting {0}: the snapshot at {1} covers it",
        segment.file(),
        Long.toString(snapshotIndex));
    Files.delete(segment.file());
  }

  /** Returns the index of the last entry. */
  private long check(Segment segment, boolean newest) throws IOException {
    SegmentScan.Result found =
        SegmentScan.read(
            segment,
            maxEntryBytes,
            entry -> {
              if (entry.getIndex() > snapshotIndex) {
                entries.accept(entry);
              }
            });
    boolean mayBeTorn = newest && segment.last().isEmpty() && found.completeEntryAfter().isEmpty();
    if (found.damagedAt().isPresent()) {
      if (!mayBeTorn) {
        throw damaged(segment, found);
      }
      String torn = "the last entry (" + (found.lastIndex() + 1) + ") is incomplete";
      repairs.add(() -> cut(segment, found.damagedAt().getAsLong(), torn));
    }
    if (found.surplusAt().isPresent()) {
      String replaced = "the data after the last entry (" + found.lastIndex() + ") was rolled back";
      repairs.add(() -> cut(segment, found.surplusAt().getAsLong(), replaced));
    }
    long promised = segment.last().orElse(found.lastIndex());
    if (found.lastIndex() != promised || (!newest && segment.last().isEmpty())) {
      throw new IOException(
          "Log file %s is damaged: it ends at entry %s, byte %s"
              .formatted(segment.file(), found.lastIndex(), Files.size(segment.file())));
    }
    return found.lastIndex();
  }

  private static IOException damaged(Segment segment, SegmentScan.Result found) {
    String after =
        found.completeEntryAfter().isPresent()
            ? "entry " + found.completeEntryAfter().getAsLong() + " after it is complete"
            : "it is not the newest log file";
    return new IOException(
        ("Log file %s is damaged at byte %s, in entry %s, and an interrupted write"
                + " cannot be the cause: %s")
            .formatted(
                segment.file(), found.damagedAt().getAsLong(), found.lastIndex() + 1, after));
  }

  private static void cut(Segment segment, long length, String why) throws IOException {
    LOG.log(
        System.Logger.Level.WARNING,
        "Log file {0}: {1}; truncated the file at byte {2}",
        segment.file(),
        why,
        Long.toString(length));
    try (FileChannel file = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
      file.truncate(length);
      file.force(true);
    }
  }

  /**
   * Reads one log segment in the Ratis format, and finds the first damaged byte.
   *
   * <p>The Ratis reader cannot be used for this. It mistakes a damaged length that points past the
   * end of the file for a torn last entry, and silently drops all later entries. It also rejects a
   * file whose last entry really is torn if space was preallocated.
   *
   * <pre>
   * file   "RaftLog1" entry* 0*
   * entry  length of the body (base-128 varint) · body (protobuf LogEntryProto) · CRC-32C of both (4 bytes)
   * </pre>
   *
   * <p>Source: Apache Ratis 3.3.0, {@code SegmentedRaftLogFormat} and {@code
   * SegmentedRaftLogReader}.
   */
  private static final class SegmentScan {

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_LENGTH_BYTES = 5;

    private final ByteBuffer bytes;
    private final long firstIndex;
    private final long promised;
    private final int maxEntryBytes;
    private int offset;
    private long nextIndex;

    private SegmentScan(ByteBuffer bytes, long firstIndex, long promised, int maxEntryBytes) {
      this.bytes = bytes;
      this.firstIndex = firstIndex;
      this.promised = promised;
      this.maxEntryBytes = maxEntryBytes;
      this.nextIndex = firstIndex;
    }

    /**
     * The result of scanning a segment.
     *
     * @param lastIndex the last entry before the end or the damage; the first index minus one if
     *     there is none
     * @param damagedAt the offset of the damage, if any
     * @param completeEntryAfter the index of a complete entry after the damage, if any, which rules
     *     out a torn write
     * @param surplusAt the offset of any data after the last entry in the file's name
     */
    record Result(
        long lastIndex,
        OptionalLong damagedAt,
        OptionalLong completeEntryAfter,
        OptionalLong surplusAt) {}

    static Result read(Segment segment, int maxEntryBytes, Consumer<LogEntryProto> entries)
        throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment.file()));
      long promised = segment.last().orElse(Long.MAX_VALUE);
      return new SegmentScan(bytes, segment.first(), promised, maxEntryBytes).read(entries);
    }

    private Result read(Consumer<LogEntryProto> entries) {
      int intact = intactHeaderBytes();
      offset = intact;
      if (intact < HEADER.length) {
        return isZeroFrom(intact) ? result(OptionalLong.empty()) : damaged();
      }
      while (offset < bytes.limit()) {
        if (bytes.get(offset) == 0) {
          return isZeroFrom(offset) ? result(OptionalLong.empty()) : damaged();
        }
        if (nextIndex > promised) {
          return new Result(
              promised, OptionalLong.empty(), OptionalLong.empty(), OptionalLong.of(offset));
        }
        Optional<Entry> entry = entryAt(offset);
        if (entry.isEmpty() || entry.get().index() != nextIndex) {
          return damaged();
        }
        entries.accept(entry.get().body());
        offset = entry.get().end();
        nextIndex++;
      }
      return result(OptionalLong.empty());
    }

    private Result damaged() {
      return result(OptionalLong.of(offset));
    }

    private Result result(OptionalLong damagedAt) {
      OptionalLong after = damagedAt.isEmpty() ? OptionalLong.empty() : completeEntryAfter(offset);
      return new Result(
          Math.max(nextIndex, firstIndex) - 1, damagedAt, after, OptionalLong.empty());
    }

    private int intactHeaderBytes() {
      int intact = 0;
      while (intact < HEADER.length
          && intact < bytes.limit()
          && bytes.get(intact) == HEADER[intact]) {
        intact++;
      }
      return intact;
    }

    private boolean isZeroFrom(int from) {
      for (int at = from; at < bytes.limit(); at++) {
        if (bytes.get(at) != 0) {
          return false;
        }
      }
      return true;
    }

    private OptionalLong completeEntryAfter(int damage) {
      for (int at = damage + 1; at < bytes.limit(); at++) {
        Optional<Entry> entry = bytes.get(at) == 0 ? Optional.empty() : entryAt(at);
        if (entry.isPresent() && entry.get().index() >= nextIndex) {
          return OptionalLong.of(entry.get().index());
        }
      }
      return OptionalLong.empty();
    }

    private record Entry(LogEntryProto body, int end) {
      long index() {
        return body.getIndex();
      }
    }

    private Optional<Entry> entryAt(int at) {
      ByteBuffer in = bytes.duplicate().position(at);
      int length = readLength(in);
      if (length < 1 || length > maxEntryBytes || in.remaining() < length + Integer.BYTES) {
        return Optional.empty();
      }
      int bodyAt = in.position();
      ByteBuffer body = bytes.slice(bodyAt, length);
      // A body starts with the term. Checking that first avoids a checksum at most offsets.
      if (body.get(0) != LogEntryProto.TERM_FIELD_NUMBER << 3) {
        return Optional.empty();
      }
      CRC32C checksum = new CRC32C();
      checksum.update(bytes.slice(at, bodyAt - at + length));
      if ((int) checksum.getValue() != bytes.getInt(bodyAt + length)) {
        return Optional.empty();
      }
      return parse(body).map(parsed -> new Entry(parsed, bodyAt + length + Integer.BYTES));
    }

    private static Optional<LogEntryProto> parse(ByteBuffer body) {
      try {
        return Optional.of(LogEntryProto.parseFrom(body));
      } catch (InvalidProtocolBufferException _) {
        return Optional.empty();
      }
    }

    /** Reads a varint. Returns a negative number if it is invalid. */
    private static int readLength(ByteBuffer in) {
      int value = 0;
      for (int i = 0; i < MAX_LENGTH_BYTES && in.hasRemaining(); i++) {
        byte next = in.get();
        value |= (next & 0x7f) << (7 * i);
        if (next >= 0) {
          return value;
        }
      }
      return -1;
    }
  }
}
