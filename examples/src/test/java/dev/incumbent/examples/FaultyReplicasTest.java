package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.h2.tools.Server;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Three processes over a database server, each of which throws now and then. */
@Tag("client")
@Tag("long")
@Isolated
final class FaultyReplicasTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  /** How long they run; {@code FAULTY_SECONDS=600} for longer. */
  private static final long SECONDS =
      Long.parseLong(System.getenv().getOrDefault("FAULTY_SECONDS", "40"));

  @TempDir private Path folder;

  private record Note(long nanos, String what, String name) {
    static Note of(String line) {
      String[] parts = line.split(" ", 3);
      return new Note(Long.parseLong(parts[0]), parts[1], parts[2]);
    }
  }

  @Test
  void oneLeadsAtAnyTimeAndNoneIsLostToAnException() throws Exception {
    Path journal = folder.resolve("journal");
    Server server =
        Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", folder.toString())
            .start();
    List<Process> replicas = new ArrayList<>();
    try {
      String uri = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/elections;USER=sa;PASSWORD=p";
      for (String name : NAMES) {
        replicas.add(start(uri, name, journal));
      }
      TimeUnit.SECONDS.sleep(SECONDS);
      for (Process replica : replicas) {
        replica.destroy();
        assertThat(replica.waitFor(60, TimeUnit.SECONDS)).isTrue();
      }
    } finally {
      replicas.forEach(Process::destroyForcibly);
      server.stop();
    }
    requireOneAtATime(journal);
  }

  private Process start(String uri, String name, Path journal) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    File log = folder.resolve(name + ".log").toFile();
    return new ProcessBuilder(
            java,
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            FaultyMailer.class.getName(),
            uri,
            name,
            journal.toString())
        .redirectErrorStream(true)
        .redirectOutput(log)
        .start();
  }

  private static void requireOneAtATime(Path journal) throws IOException {
    List<Note> notes =
        Files.readAllLines(journal).stream()
            .map(Note::of)
            .sorted(Comparator.comparingLong(Note::nanos))
            .toList();
    TreeMap<String, Integer> led = new TreeMap<>();
    for (int i = 0; i < notes.size(); i++) {
      Note note = notes.get(i);
      boolean begins = i % 2 == 0;
      assertThat(note.what()).as("note %s of %s", i, notes).isEqualTo(begins ? "begins" : "ends");
      if (begins) {
        led.merge(note.name(), 1, Integer::sum);
      } else {
        assertThat(note.name()).isEqualTo(notes.get(i - 1).name());
      }
    }
    System.out.println("in " + SECONDS + " s they led so often: " + led);
    assertThat(led).containsOnlyKeys(NAMES);
    assertThat(led.values()).allSatisfy(times -> assertThat(times).isGreaterThan(1));
  }
}
