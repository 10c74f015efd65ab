package dev.incumbent.cluster.folder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The file {@code starts}, version 1: the node's start markers, oldest first (S-11).
 *
 * <p>The first marker of a start is a random id. The node increments it while it runs, so a copy of
 * the directory lacks the markers that peers have received since the copy was taken.
 *
 * <p>A marker is appended and synced before the node sends it. A torn marker at the end of the file
 * was therefore never sent, and is truncated.
 *
 * <p>Bounds: at {@link #MAX_LINES}, the file is compacted to the newest {@link #KEPT_MARKS} lines
 * and the last marker of each older start. A peer that has missed more starts than the file holds
 * mistakes the directory for a copy.
 */
final class StartsFile {
  static final String NAME = "starts";
  static final int VERSION = 1;

  /** The maximum number of markers, chosen so that all starts fit in one message. */
  static final int MAX_LINES = 32_768;

  /**
   * Recent markers that survive compaction, because releases that do not increment markers look for
   * the exact one that they received.
   */
  static final int KEPT_MARKS = 1_024;

  private static final int LINE_LENGTH = RandomId.TEXT_LENGTH + 1;

  private final Path file;
  private final MetadataFormat text;
  private final DurableFiles files;
  private final List<RandomId> marks = new ArrayList<>();

  StartsFile(Path file, DurableFiles files) throws IOException {
    this.file = file;
    this.files = files;
    this.text = new MetadataFormat(file, "incumbent-starts", VERSION);
    if (Files.exists(file)) {
      read(new String(Files.readAllBytes(file), StandardCharsets.US_ASCII));
    } else {
      write(marks);
    }
  }

  /** Returns the newest marker of each start, oldest start first. */
  List<RandomId> starts() {
    return newestMarks(marks);
  }

  private static List<RandomId> newestMarks(List<RandomId> marks) {
    List<RandomId> newest = new ArrayList<>();
    for (int i = 0; i < marks.size(); i++) {
      if (i + 1 == marks.size() || !marks.get(i + 1).isFrom(marks.get(i))) {
        newest.add(marks.get(i));
      }
    }
    return newest;
  }

  /** Increments the marker of the current start. */
  void increment() throws IOException {
    append(marks.getLast().next());
  }

  /** Durably appends a marker, after compacting the file if it is full. */
  void append(RandomId mark) throws IOException {
    if (marks.size() >= MAX_LINES) {
      shorten();
    }
    long length = text.header().length() + (long) LINE_LENGTH * marks.size();
    files.append(file, length, ascii(mark + "\n"));
    marks.add(mark);
  }

  private void shorten() throws IOException {
    int recent = marks.size() - KEPT_MARKS;
    List<RandomId> kept = newestMarks(marks.subList(0, recent));
    kept.addAll(marks.subList(recent, marks.size()));
    if (kept.size() >= MAX_LINES) {
      kept.subList(0, kept.size() - MAX_LINES + 1).clear();
    }
    write(kept);
    marks.clear();
    marks.addAll(kept);
  }

  private void write(List<RandomId> all) throws IOException {
    StringBuilder content = new StringBuilder(text.header());
    all.forEach(mark -> content.append(mark).append('\n'));
    files.replace(file, ascii(content.toString()));
  }

  private void read(String content) {
    text.requireHeader(content);
    int at = text.header().length();
    while (at + LINE_LENGTH <= content.length()) {
      String line = content.substring(at, at + LINE_LENGTH - 1);
      if (!RandomId.isText(line) || content.charAt(at + LINE_LENGTH - 1) != '\n') {
        break;
      }
      marks.add(RandomId.parse(line));
      at += LINE_LENGTH;
    }
    if (content.length() - at > LINE_LENGTH) {
      throw text.damaged("line " + (marks.size() + 2) + " is not an id");
    }
  }

  private static byte[] ascii(String line) {
    return line.getBytes(StandardCharsets.US_ASCII);
  }
}
