package dev.incumbent.examples.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FilesProviderTest {
  @ParameterizedTest
  @ValueSource(strings = {"files:elections", "files://host/elections", "files:/elections?a=b"})
  void rejectsAUriWithoutADirectory(String uri) {
    assertThatThrownBy(() -> Coordinators.connect(uri, ClientConfig.of("test")))
        .isInstanceOf(IllegalArgumentException.class)
        // Settings are left out of errors, because they may hold a secret.
        .hasMessageContaining(uri.replace("?a=b", ""))
        .hasMessageContaining("files:/path/to/directory");
  }

  @Test
  void namesAMissingDirectory(@TempDir Path folder) {
    Path missing = folder.resolve("missing");

    assertThatThrownBy(() -> Coordinators.connect("files:" + missing, ClientConfig.of("test")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("directory " + missing + " does not exist");
    assertThatThrownBy(() -> new FilesStore(missing, Duration.ofSeconds(1)).clusterId())
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("directory " + missing + " does not exist");
  }

  @Test
  void endsLeadershipsWhenTheDirectoryIsReplaced(@TempDir Path parent) throws IOException {
    Path folder = Files.createDirectory(parent.resolve("elections"));
    FilesStore store = new FilesStore(folder, Duration.ofSeconds(10));
    assertThat(store.clusterId()).isNotEmpty();
    Files.move(folder, parent.resolve("old"));
    Files.createDirectory(folder);
    ElectionName election = new ElectionName("nightly");
    StoredRecord next = new StoredRecord(1, 0, "", Bytes.EMPTY);

    assertThatThrownBy(() -> store.read(election)).isInstanceOf(LeadershipLostException.class);
    assertThatThrownBy(() -> store.compareAndSet(election, 0, next))
        .isInstanceOf(LeadershipLostException.class);
  }
}
