package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.folder.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The file {@code DIR.committed}: a term and a commit index that the files in the engine's
 * directory {@code DIR} have reached (S-11). It is outside that directory, so it survives when the
 * directory, or a part of it, is deleted or replaced by an older copy.
 *
 * <p>It is a lower bound. Any earlier content is as valid as the newest, so it is overwritten in
 * place, and a missing or unreadable file only means that nothing is known. Releases that do not
 * know the file leave it unchanged, which is harmless for the same reason.
 *
 * <p>Threads: not thread-safe.
 */
final class CommitFile {
  private static final System.Logger LOG = System.getLogger(CommitFile.class.getName());
  private static final Pattern LINE =
      Pattern.compile("incumbent-committed 1 term (\\d{19}) index (\\d{19}|-0{17}1) \\w{8}\n");
  private static final int MAX_BYTES = 512;

  /** A term and a log index; -1 where there is none. */
  record Progress(long term, long index) {
    static final Progress NONE = new Progress(-1, -1);
  }

  private final Path file;

  CommitFile(Path directory) {
    this.file = directory.resolveSibling(directory.getFileName() + ".committed");
  }

  Path path() {
    return file;
  }

  Progress read() throws IOException {
    if (!Files.exists(file)) {
      return Progress.NONE;
    }
    String text =
        Files.size(file) > MAX_BYTES ? "" : Files.readString(file, StandardCharsets.ISO_8859_1);
    Matcher line = LINE.matcher(text);
    if (line.matches()) {
      Progress found =
          new Progress(
              Long.parseUnsignedLong(line.group(1)),
              line.group(2).startsWith("-") ? -1 : Long.parseUnsignedLong(line.group(2)));
      if (text.equals(line(found))) {
        return found;
      }
    }
    LOG.log(System.Logger.Level.WARNING, "Ignoring {0}: it is incomplete or damaged", file);
    return Progress.NONE;
  }

  /** Overwrites the file. It writes through no channel, because an interrupt would close one. */
  void write(Progress progress, boolean sync) throws IOException {
    byte[] bytes = line(progress).getBytes(StandardCharsets.US_ASCII);
    if (!Files.exists(file)) {
      PrivateFiles.open(file).close();
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.write(bytes);
      if (out.length() > bytes.length) {
        out.setLength(bytes.length);
      }
      if (sync) {
        out.getFD().sync();
      }
    }
  }

  private static String line(Progress progress) {
    String text =
        String.format(
            Locale.ROOT,
            "incumbent-committed 1 term %019d index %019d",
            progress.term(),
            progress.index());
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.US_ASCII));
    return String.format("%s %08x\n", text, crc.getValue());
  }
}
