package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What programs that follow the user docs rely on, as a text that people review. Each heading is a
 * subject, and each indented line a promise.
 *
 * <p>A promise stays until it is deleted by hand. A line that begins with {@code must} is a demand
 * on the user: it may go, but a recorded subject may not get a new one. Everything else may be
 * added freely, and is promised once a release has recorded it.
 */
final class Promises {
  static final String DEMAND = "must ";

  /** The only line of a subject that is chosen but not recorded yet, and so only has to exist. */
  static final String UNRELEASED = "unreleased";

  private static final String INDENT = "  ";

  private final SortedMap<String, SortedSet<String>> subjects = new TreeMap<>();

  static Promises parse(String text) {
    Promises promises = new Promises();
    String subject = "";
    for (String line : text.lines().filter(l -> !l.isBlank() && !l.startsWith("#")).toList()) {
      if (line.startsWith(INDENT)) {
        promises.add(subject, List.of(line.substring(INDENT.length())));
      } else {
        subject = line;
        promises.add(subject, List.of());
      }
    }
    return promises;
  }

  void add(String subject, List<String> lines) {
    subjects.computeIfAbsent(subject, _ -> new TreeSet<>()).addAll(lines);
  }

  boolean has(String subject) {
    return subjects.containsKey(subject);
  }

  Set<String> subjects() {
    return subjects.keySet();
  }

  SortedSet<String> of(String subject) {
    return subjects.getOrDefault(subject, new TreeSet<>());
  }

  /** What those who rely on these promises would find broken. */
  List<String> brokenBy(Promises actual) {
    List<String> faults = new ArrayList<>();
    subjects.forEach((subject, lines) -> {
      if (!actual.has(subject)) {
        faults.add(subject + " is gone");
        return;
      }
      if (lines.equals(Set.of(UNRELEASED))) {
        return;
      }
      lines.stream()
          .filter(line -> !line.startsWith(DEMAND) && !actual.of(subject).contains(line))
          .forEach(line -> faults.add(subject + " no longer has: " + line));
      actual.of(subject).stream()
          .filter(line -> line.startsWith(DEMAND) && !lines.contains(line))
          .forEach(line -> faults.add(subject + " has a new demand: " + line));
    });
    return faults;
  }

  /** As {@link #check(Path, boolean)}, for one of the committed texts. */
  void check(String name) {
    check(
        ProjectFiles.ROOT.resolve("rules/src/test/resources/api").resolve(name),
        Boolean.getBoolean("api.write"));
  }

  /**
   * Fails if the product, whose promises these are, breaks those in the file.
   *
   * @param write whether to record the additions in the file, unless something is broken
   */
  void check(Path file, boolean write) {
    try {
      String text = Files.readString(file);
      assertThat(parse(text).brokenBy(this))
          .as(
              "Programs that follow the user docs rely on %s. Restore these lines, or see its header",
              file.getFileName())
          .isEmpty();
      if (write) {
        List<String> head = text.lines().takeWhile(line -> line.startsWith("#")).toList();
        Files.writeString(file, String.join("\n", head) + "\n" + this);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    subjects.forEach((subject, lines) -> {
      text.append('\n').append(subject).append('\n');
      lines.forEach(line -> text.append(INDENT).append(line).append('\n'));
    });
    return text.toString();
  }
}
