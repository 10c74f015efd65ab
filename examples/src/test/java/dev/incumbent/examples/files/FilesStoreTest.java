package dev.incumbent.examples.files;

import dev.incumbent.kit.store.LeaseStoreKit;
import dev.incumbent.kit.store.StoreUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The store itself: every answer that the protocol relies on. */
@Tag("client")
final class FilesStoreTest extends LeaseStoreKit {
  @TempDir private Path folders;

  @Override
  protected StoreUnderTest store() throws IOException {
    Path folder = Files.createTempDirectory(folders, "elections");
    return StoreUnderTest.local((port, callTimeout) -> new FilesStore(folder, callTimeout))
        .deletedBy(election -> Files.delete(FilesStore.file(folder, election)));
  }
}
