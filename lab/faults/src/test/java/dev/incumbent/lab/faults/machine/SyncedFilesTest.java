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

/** Checks what survives a simulated power loss. Skipped without a C compiler. */
@Tag("lab")
class SyncedFilesTest {
  @TempDir private Path directory;
  private Path data;
  private Path file;
  private SyncedFiles syncedFiles;

  @BeforeEach
  void trackSyncs() throws Exception {
    assumeTrue(LabRequirement.COMPILER.missing().isEmpty(), "no C compiler");
    data = Files.createDirectory(directory.resolve("data"));
    file = Files.writeString(data.resolve("file"), "first");
    syncedFiles = SyncedFiles.of(data, directory);
    sync(data);
  }

  @Test
  void keepsInitialContents() throws IOException {
    assertThat(syncedFiles.discardUnsynced()).isEqualTo(new SyncedFiles.Loss(1, 0));
    assertThat(file).hasContent("first");
  }

  @Test
  void keepsSyncedContentAndLosesLaterWrites() throws Exception {
    Files.writeString(file, "second");
    sync(file);
    Files.writeString(file, "third");

    assertThat(syncedFiles.discardUnsynced()).isEqualTo(new SyncedFiles.Loss(1, 1));
    assertThat(file).hasContent("second");
  }

  @Test
  void losesNewFileWithoutDirectorySync() throws Exception {
    Path unsynced = Files.writeString(data.resolve("new"), "acknowledged");
    sync(unsynced);

    syncedFiles.discardUnsynced();

    assertThat(unsynced).doesNotExist();
  }

  @Test
  void keepsNewFileAfterDirectorySync() throws Exception {
    Path synced = Files.writeString(data.resolve("new"), "acknowledged");
    sync(synced);
    sync(data);

    syncedFiles.discardUnsynced();

    assertThat(synced).hasContent("acknowledged");
  }

  @Test
  void rollsBackRenameWithoutDirectorySync() throws Exception {
    Path next = Files.writeString(data.resolve("next"), "vote");
    sync(next);
    Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);

    syncedFiles.discardUnsynced();

    assertThat(file).hasContent("first");
  }

  @Test
  void restoresDeletedFileWithoutDirectorySync() throws Exception {
    Files.delete(file);

    syncedFiles.discardUnsynced();

    assertThat(file).hasContent("first");
  }

  @Test
  void keepsSyncedContentsOfNewDirectoryAfterParentSync() throws Exception {
    Path subdirectory = Files.createDirectory(data.resolve("below"));
    Path deep = Files.writeString(subdirectory.resolve("deep"), "kept");
    sync(deep);
    sync(subdirectory);
    sync(data);
    Files.writeString(subdirectory.resolve("late"), "lost");

    syncedFiles.discardUnsynced();

    assertThat(deep).hasContent("kept");
    assertThat(subdirectory.resolve("late")).doesNotExist();
  }

  /** Syncs a path from a process that has the library preloaded. */
  private void sync(Path path) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("sync", path.toString()).inheritIO();
    builder.environment().putAll(syncedFiles.environment());
    builder.environment().put("LD_PRELOAD", syncedFiles.library().toString());
    assertThat(builder.start().waitFor()).isZero();
  }
}
