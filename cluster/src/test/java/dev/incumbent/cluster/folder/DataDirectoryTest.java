package dev.incumbent.cluster.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.folder.FormedCluster.Member;
import dev.incumbent.cluster.folder.FormedCluster.Settings;
import dev.incumbent.error.RejectedException;
import dev.incumbent.time.RandomSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryTest {
  private static final RandomId OTHER = new RandomId(7, 8);

  @TempDir Path temporary;

  private final AtomicLong numbers = new AtomicLong();
  private final RandomSource counting = numbers::incrementAndGet;

  private Path path() {
    return temporary.resolve("a").resolve("node");
  }

  private DataDirectory open() throws IOException {
    return DataDirectory.open(path(), counting);
  }

  private static FormedCluster group(RandomId node) {
    return new FormedCluster(
        new RandomId(1, 2),
        new Settings(16, 60_000),
        List.of(
            new Member(node, Address.parse("127.0.0.1:7480"), Address.parse("127.0.0.1:7580"))));
  }

  private String text(String file) throws IOException {
    return Files.readString(path().resolve(file));
  }

  @Test
  void keepsItsGeneratedId() throws IOException {
    RandomId made;
    try (DataDirectory folder = open()) {
      made = folder.identity().node();
      assertThat(folder.identity().group()).isEmpty();
    }
    try (DataDirectory folder = open()) {
      assertThat(folder.identity().node()).isEqualTo(made);
    }
  }

  @Test
  void notesAStartAtEachOpening() throws IOException {
    List<RandomId> first;
    try (DataDirectory folder = open()) {
      first = folder.starts();
      assertThat(first).hasSize(1);
    }
    try (DataDirectory folder = open()) {
      assertThat(folder.starts()).hasSize(2).startsWith(first.getFirst()).doesNotHaveDuplicates();
    }
  }

  @Test
  void aMemberNotesAStartOnlyWhenItIsSaved() throws IOException {
    try (DataDirectory folder = open()) {
      folder.join(group(folder.identity().node()));
    }
    open().close();

    try (DataDirectory folder = open()) {
      assertThat(folder.starts()).hasSize(1);
      List<RandomId> shown = folder.startsIncludingUnsaved();
      folder.saveStart();
      folder.saveStart();
      assertThat(folder.starts()).hasSize(2).isEqualTo(shown);
    }
  }

  @Test
  void joinsAGroupOnceAndPermanently() throws IOException {
    FormedCluster group;
    try (DataDirectory folder = open()) {
      group = group(folder.identity().node());
      folder.join(group);
      assertThatThrownBy(() -> folder.join(group)).isInstanceOf(IllegalStateException.class);
    }
    try (DataDirectory folder = open()) {
      assertThat(folder.identity().group()).contains(group);
    }
  }

  @Test
  void joinsNoGroupThatDoesNotListIt() throws IOException {
    try (DataDirectory folder = open()) {
      assertThatThrownBy(() -> folder.join(group(OTHER))).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void remembersTheLastStartOfAPeer() throws IOException {
    try (DataDirectory folder = open()) {
      assertThat(folder.lastStartOf(OTHER)).isEmpty();
      folder.storeStartOf(OTHER, new RandomId(1, 1));
      folder.storeStartOf(OTHER, new RandomId(2, 2));
    }
    try (DataDirectory folder = open()) {
      assertThat(folder.lastStartOf(OTHER)).contains(new RandomId(2, 2));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16, 32})
  void cutsOffAStartThatWasTornByACrash(int torn) throws IOException {
    open().close();
    String whole = text("starts");
    Files.writeString(
        path().resolve("starts"),
        "0123456789abcdef0123456789abcdef".substring(0, torn),
        StandardOpenOption.APPEND);
    try (DataDirectory folder = open()) {
      assertThat(folder.starts()).hasSize(2);
    }
    assertThat(text("starts")).startsWith(whole).hasSize(whole.length() + 33);
  }

  @Test
  void cutsOffAStartWhoseLengthAloneSurvivedAPowerLoss() throws IOException {
    open().close();
    Files.write(path().resolve("starts"), new byte[33], StandardOpenOption.APPEND);
    try (DataDirectory folder = open()) {
      assertThat(folder.starts()).hasSize(2);
    }
  }

  @Test
  void refusesAStartThatIsDamagedBeforeTheLast() throws IOException {
    open().close();
    open().close();
    Files.writeString(path().resolve("starts"), text("starts").replaceFirst("\n0", "\nx"));
    assertThatThrownBy(this::open)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("line 2");
  }

  @Test
  void keepsTheNewestStartsOnly() throws IOException {
    open().close();
    StringBuilder many = new StringBuilder("incumbent-starts 1\n");
    for (int i = 0; i < StartsFile.MAX_LINES; i++) {
      many.append(new RandomId(i, 99)).append('\n');
    }
    Files.writeString(path().resolve("starts"), many);
    try (DataDirectory folder = open()) {
      assertThat(folder.starts())
          .hasSize(StartsFile.MAX_LINES)
          .startsWith(new RandomId(1, 99))
          .doesNotContain(new RandomId(0, 99));
    }
    try (DataDirectory folder = open()) {
      assertThat(folder.starts()).hasSize(StartsFile.MAX_LINES).startsWith(new RandomId(2, 99));
    }
  }

  @Test
  void countsTheMarkOfAStartOn() throws IOException {
    RandomId first;
    RandomId last;
    try (DataDirectory folder = open()) {
      first = folder.starts().getFirst();
      folder.moveMark();
      folder.moveMark();
      assertThat(folder.starts()).hasSize(1).doesNotContain(first);
      last = folder.starts().getFirst();
      assertThat(DataDirectory.hasMark(folder.starts(), first)).isTrue();
      assertThat(DataDirectory.hasMark(List.of(first), last)).as("in an older copy").isFalse();
    }
    try (DataDirectory folder = open()) {
      assertThat(folder.starts()).hasSize(2).startsWith(last);
      assertThat(DataDirectory.hasMark(folder.starts(), first)).isTrue();
    }
  }

  /** Months of running: the list stays short, and every mark that a peer may have counts. */
  @Test
  void keepsTheLastMarkOfEachStartWhenTheListIsFull() throws IOException {
    open().close();
    StringBuilder many = new StringBuilder("incumbent-starts 1\n");
    many.append(new RandomId(7, 7)).append('\n');
    for (int i = 1; i < StartsFile.MAX_LINES; i++) {
      many.append(new RandomId(99, i)).append('\n');
    }
    Files.writeString(path().resolve("starts"), many);
    try (DataDirectory folder = open()) {
      assertThat(folder.starts()).hasSize(3).startsWith(new RandomId(7, 7));
      assertThat(DataDirectory.hasMark(folder.starts(), new RandomId(99, 1))).isTrue();
      assertThat(text("starts").lines()).hasSize(1 + 2 + StartsFile.KEPT_MARKS + 1);
    }
  }

  @Test
  void refusesAFileSystemThatCannotSyncDirectories() {
    DirectorySync failing =
        _ -> {
          throw new IOException("not supported");
        };
    assertThatThrownBy(() -> DataDirectory.open(path(), counting, failing))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(path().toString())
        .hasMessageContaining("sync directories");
  }

  /** Whichever sync fails, as if the power went there: the next opening goes on from it. */
  @Test
  void recoversFromAnyFailedDirectorySync() throws IOException {
    int failed = 0;
    for (int at = 1; at <= 12; at++) {
      Path dir = temporary.resolve("crash" + at);
      AtomicInteger left = new AtomicInteger(at);
      DirectorySync failing =
          directory -> {
            if (left.decrementAndGet() == 0) {
              throw new IOException("power lost");
            }
            DirectorySync.system().sync(directory);
          };
      try {
        DataDirectory.open(dir, counting, failing).close();
      } catch (IOException | RejectedException _) {
        failed++;
      }
      try (DataDirectory opened = DataDirectory.open(dir, counting)) {
        assertThat(opened.starts()).isNotEmpty();
      }
    }
    assertThat(failed).isBetween(3, 11);
  }

  @Test
  void rejectsADirectoryWithUnrelatedFiles() throws IOException {
    Files.createDirectories(path());
    Files.writeString(path().resolve("holiday.jpg"), "x");
    assertThatThrownBy(this::open)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("holiday.jpg");
    assertThat(path().resolve("node")).doesNotExist();
  }

  @Test
  void rejectsAFileAsTheDirectory() throws IOException {
    Files.createDirectories(path().getParent());
    Files.writeString(path(), "x");
    assertThatThrownBy(this::open)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("not a directory");
  }

  @Test
  void staysRefusedOnceItWas() throws IOException {
    try (DataDirectory folder = open()) {
      folder.refusePermanently("it is a copy");
    }
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(this::open)
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("it is a copy");
    }
  }

  @Test
  void rejectsAVotersDirectoryThatLostItsVotes() throws IOException {
    Path vote;
    try (DataDirectory folder = open()) {
      vote = folder.raft().resolve("vote");
      Files.writeString(vote, "x");
      folder.noteVoter();
    }
    open().close();
    Files.delete(vote);
    assertThatThrownBy(this::open)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("lost the node's votes");
  }
}
