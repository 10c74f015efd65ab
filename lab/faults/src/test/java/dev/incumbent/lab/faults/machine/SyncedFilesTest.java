package dev.incumbent.lab.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What survives a power loss, and what does not; skipped where no compiler is. */
@Tag("lab")
class SyncedFilesTest {
  @TempDir private Path directory;
  private Path data;
  private Path file;
  private SyncedFiles syncedFiles;

  @BeforeEach
  void follow() throws Exception {
    assumeTrue(LabRequirement.COMPILER.missing().isEmpty(), "no C compiler");
    data = Files.createDirectory(directory.resolve("data"));
    file = Files.writeString(data.resolve("file"), "first");
    syncedFiles = SyncedFiles.of(data, directory);
    sync(data);
  }

  @Test
  void whatWasThereBeforeStays() throws IOException {
    assertThat(syncedFiles.lose()).isEqualTo(new SyncedFiles.Loss(1, 0));
    assertThat(file).hasContent("first");
  }

  @Test
  void aSyncedContentStaysAndALaterOneIsLost() throws Exception {
    Files.writeString(file, "second");
    sync(file);
    Files.writeString(file, "third");

    assertThat(syncedFiles.lose()).isEqualTo(new SyncedFiles.Loss(1, 1));
    assertThat(file).hasContent("second");
  }

  @Test
  void aNewFileIsLostWithoutASyncOfItsFolder() throws Exception {
    Path unsynced = Files.writeString(data.resolve("new"), "acknowledged");
    sync(unsynced);

    syncedFiles.lose();

    assertThat(unsynced).doesNotExist();
  }

  @Test
  void aNewFileStaysWithASyncOfItsFolder() throws Exception {
    Path synced = Files.writeString(data.resolve("new"), "acknowledged");
    sync(synced);
    sync(data);

    syncedFiles.lose();

    assertThat(synced).hasContent("acknowledged");
  }

  @Test
  void aReplacedFileGoesBackWithoutASyncOfItsFolder() throws Exception {
    Path next = Files.writeString(data.resolve("next"), "vote");
    sync(next);
    Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);

    syncedFiles.lose();

    assertThat(file).hasContent("first");
  }

  @Test
  void aDeletedFileIsBackWithoutASyncOfItsFolder() throws Exception {
    Files.delete(file);

    syncedFiles.lose();

    assertThat(file).hasContent("first");
  }

  @Test
  void aNewFolderStaysOnceItsParentWasSyncedWithWhatWasSyncedInIt() throws Exception {
    Path below = Files.createDirectory(data.resolve("below"));
    Path deep = Files.writeString(below.resolve("deep"), "kept");
    sync(deep);
    sync(below);
    sync(data);
    Files.writeString(below.resolve("late"), "lost");

    syncedFiles.lose();

    assertThat(deep).hasContent("kept");
    assertThat(below.resolve("late")).doesNotExist();
  }

  /** By a process that the library is loaded into. */
  private void sync(Path what) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("sync", what.toString()).inheritIO();
    builder.environment().putAll(syncedFiles.environment());
    builder.environment().put("LD_PRELOAD", syncedFiles.library().toString());
    assertThat(builder.start().waitFor()).isZero();
  }
}
