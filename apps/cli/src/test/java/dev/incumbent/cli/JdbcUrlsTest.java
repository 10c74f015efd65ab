package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.jdbc.internal.JdbcUrls;
import dev.incumbent.spi.CoordinatorUri;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JdbcUrlsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "postgres://u:p@h?channel_binding=require, jdbc:postgresql://h/?channelBinding=require",
    "postgres://u@h/db?user=v&ssl=true, jdbc:postgresql://h/db?ssl=true",
    "postgres://h/db?user=v, jdbc:postgresql://h/db?user=v",
    "mysql://u@h/db?autoReconnect=true&user=v, jdbc:mysql://h/db?autoReconnect=true",
    "jdbc:h2:C:/a%20b;X=%20, jdbc:h2:C:/a b;X=%20",
    "jdbc:h2:/a%20b;MODE=MySQL, jdbc:h2:/a%20b;MODE=MySQL",
    "jdbc:sqlite:a%20b?x=%20, jdbc:sqlite:a b?x=%20",
    "jdbc:sqlite:file:a%20b, jdbc:sqlite:file:a%20b"
  })
  void translatesWithoutValidating(String typed, String expected) {
    assertThat(JdbcUrls.forDriver(CoordinatorUri.of(typed))).isEqualTo(expected);
  }

  @Test
  void fenceSharesTheCoordinatorsSqliteFile() {
    createFence("a%20b.db");

    assertThat(directory.resolve("a b.db")).isNotEmptyFile();
    DatabaseFile.requireExisting("jdbc:sqlite:" + directory.resolve("a%20b.db"));
  }

  @Test
  void keepsAnEscapeThatIsPartOfAnExistingName() throws IOException {
    Path file = Files.createFile(directory.resolve("a%20b.db"));
    Path parent = Files.createDirectory(directory.resolve("c%20d"));
    createFence("a%20b.db");
    createFence("c%20d/new.db");

    assertThat(file).isNotEmptyFile();
    assertThat(parent.resolve("new.db")).isNotEmptyFile();
  }

  private void createFence(String name) {
    String url = "jdbc:sqlite:" + directory.resolve(name);
    CommandLineRun run =
        CommandLineRun.at(
            url, "fence", "create", "--url", url, "--scope=e", "--election=e", "--cluster=c");
    assertThat(run.exitCode()).as(run.err()).isZero();
  }
}
