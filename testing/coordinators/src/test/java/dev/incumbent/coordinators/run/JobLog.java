package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The file in which each replica's job notes, every 50 ms, its token and whose it is. */
final class JobLog {
  private static final long PATIENCE_SECONDS = 200;

  private final Path folder;

  JobLog(Path folder) throws IOException {
    this.folder = folder;
    Files.createFile(folder.resolve("jobs"));
  }

  /** Where the jobs run. */
  Path folder() {
    return folder;
  }

  /** One line of a job. */
  private record Note(long token, String name) {}

  private List<Note> notes() {
    return read(folder.resolve("jobs"))
        .lines()
        .map(line -> line.split(" ", -1))
        .map(words -> new Note(Long.parseLong(words[0]), words[1]))
        .toList();
  }

  /** Waits until a job notes something; whose it is. */
  Replica awaitLeader(Collection<Replica> replicas) {
    int known = notes().size();
    await(() -> notes().size() > known, () -> "a job runs; " + said(replicas));
    List<Note> notes = notes();
    String name = notes.getLast().name();
    return replicas.stream().filter(it -> it.name().equals(name)).findFirst().orElseThrow();
  }

  /** Waits until a job notes something that is not that one's. */
  void awaitTakeoverFrom(Replica old) {
    int known = notes().size();
    await(
        () -> notes().stream().skip(known).anyMatch(it -> !it.name().equals(old.name())),
        () -> "another job than " + old.name() + "'s runs; it said: " + old.said());
  }

  /** Each job had ended before the next one noted anything, and had the smaller token. */
  void assertOneAtATime() {
    List<Note> notes = notes();
    assertThat(notes.stream().map(Note::token)).isSorted();
    Map<Long, String> names = new TreeMap<>();
    for (Note note : notes) {
      String first = names.putIfAbsent(note.token(), note.name());
      assertThat(first).as("whose token " + note.token() + " is").isIn(null, note.name());
    }
    assertThat(names).hasSizeGreaterThanOrEqualTo(4);
  }

  private static String said(Collection<Replica> replicas) {
    StringBuilder all = new StringBuilder();
    replicas.forEach(it -> all.append(it.name()).append(" said: ").append(it.said()));
    return all.toString();
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void await(BooleanSupplier holds, Supplier<String> what) {
    long startNanos = System.nanoTime();
    while (!holds.getAsBoolean()) {
      assertThat(System.nanoTime() - startNanos)
          .as(what)
          .isLessThan(TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS));
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
  }
}
