package dev.incumbent.fence.files;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The segments of append-only logs: their format, sealing and reading.
 *
 * <p>Each leadership appends to its own segment, {@code TOKEN.open}. Sealing renames it to {@code
 * TOKEN-LENGTH.sealed}, so exactly one of several racing claims decides its length. A stale writer
 * can still add bytes through its open file, and readers ignore them.
 *
 * <p>A record is its length, the CRC-32C of that length and the CRC-32C of its payload (32 bits
 * each, big-endian), followed by the payload.
 */
final class LogSegments {
  static final int MAX_RECORD_BYTES = 16 << 20;

  private static final int HEADER_BYTES = 12;
  private static final int LISTINGS = 100;
  private static final Pattern SEGMENT =
      Pattern.compile("(\\d{16})(?:\\.open|-(\\d{1,18})\\.sealed)");

  private LogSegments() {}

  static Path openSegment(Path log, long token) {
    return log.resolve(String.format(Locale.ROOT, "%016d.open", token));
  }

  static byte[] encode(byte[] payload) {
    return ByteBuffer.allocate(HEADER_BYTES + payload.length)
        .putInt(payload.length)
        .putInt(crc(payload.length))
        .putInt(crc(payload))
        .put(payload)
        .array();
  }

  private static int crc(int length) {
    return crc(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private static List<Path> all(Path logs) throws IOException {
    return LocalFiles.list(logs).stream().filter(Files::isDirectory).toList();
  }

  static long highestToken(Path logs) throws IOException {
    long highest = 0;
    for (Path log : all(logs)) {
      for (long token : segments(log).keySet()) {
        highest = Math.max(highest, token);
      }
    }
    return highest;
  }

  /** Seals the segments of smaller tokens. The head must have moved past them first. */
  static void sealBelow(Path logs, long token, Runnable beforeStep) throws IOException {
    for (Path log : all(logs)) {
      for (Matcher segment : LocalFiles.matching(log, SEGMENT)) {
        if (segment.group(2) == null && Long.parseLong(segment.group(1)) < token) {
          seal(log.resolve(segment.group()), segment.group(1), beforeStep);
        }
      }
      LocalFiles.sync(log);
    }
  }

  private static void seal(Path open, String token, Runnable beforeStep) throws IOException {
    try {
      beforeStep.run();
      long length = Files.size(open);
      LocalFiles.sync(open);
      beforeStep.run();
      LocalFiles.rename(open, open.resolveSibling(token + "-" + length + ".sealed"));
    } catch (NoSuchFileException _) {
      // Another claim has sealed it.
    }
  }

  /** The file names by token. A listing that overlaps a rename can miss one, so two must agree. */
  private static Map<Long, String> segments(Path log) throws IOException {
    Map<Long, String> previous = null;
    for (int i = 0; i < LISTINGS; i++) {
      Map<Long, String> names = new TreeMap<>();
      for (Matcher segment : LocalFiles.matching(log, SEGMENT)) {
        // A restored copy can have both names, and the seal decides.
        names.merge(
            Long.parseLong(segment.group(1)),
            segment.group(),
            (one, other) -> one.endsWith(".open") ? other : one);
      }
      if (names.equals(previous)) {
        return names;
      }
      previous = names;
    }
    throw new IOException("the segments of " + log + " keep changing: read it again");
  }

  static void read(Path log, Consumer<byte[]> reader) throws IOException {
    for (Map.Entry<Long, String> segment : segments(log).entrySet()) {
      if (!readSegment(log.resolve(segment.getValue()), reader)) {
        String sealed = segments(log).get(segment.getKey());
        if (sealed == null || !readSegment(log.resolve(sealed), reader)) {
          throw new NoSuchFileException(segment.getValue(), null, "deleted while reading " + log);
        }
      }
    }
  }

  /** Returns false, having read nothing, if the segment no longer has this name. */
  private static boolean readSegment(Path file, Consumer<byte[]> reader) throws IOException {
    Matcher name = SEGMENT.matcher(file.getFileName().toString());
    String sealed = name.matches() ? name.group(2) : null;
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      long size = channel.size();
      long length = sealed == null ? size : Long.parseLong(sealed);
      if (Files.notExists(file)) {
        return false;
      }
      if (size < length) {
        throw damaged(file, size);
      }
      var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
      readRecords(file, in, length, reader);
      return true;
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  /** Only the last record can be torn, because each append is synced before the next starts. */
  private static void readRecords(Path file, DataInputStream in, long end, Consumer<byte[]> reader)
      throws IOException {
    long at = 0;
    while (end - at >= HEADER_BYTES) {
      int length = in.readInt();
      int lengthCrc = in.readInt();
      int payloadCrc = in.readInt();
      long left = end - at - HEADER_BYTES;
      if (lengthCrc != crc(length) || length < 0 || length > MAX_RECORD_BYTES) {
        // After a power loss, a file can have its new size with zeros in place of the data.
        for (long i = 0; i < left; i++) {
          if (in.readByte() != 0) {
            throw damaged(file, at);
          }
        }
        return;
      }
      if (length > left) {
        return;
      }
      byte[] payload = in.readNBytes(length);
      if (payloadCrc == crc(payload)) {
        reader.accept(payload);
      } else if (length < left) {
        throw damaged(file, at);
      }
      at += HEADER_BYTES + length;
    }
  }

  private static IOException damaged(Path file, long offset) {
    return new IOException(
        "log segment " + file + " is damaged at byte " + offset + ": restore it from a backup");
  }
}
