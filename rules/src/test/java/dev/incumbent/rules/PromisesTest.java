package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PromisesTest {
  private static final String PROMISED = "# A head.\n\nput\n  key\n  must give key\n";

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void write() throws Exception {
    file = Files.writeString(folder.resolve("promises.txt"), PROMISED);
  }

  @Test
  void acceptsWhatIsAsItWas() {
    Promises.parse("put\n  must give key\n  key\n").check(file, false);
  }

  @Test
  void refusesWhatIsGoneOrDemandedAndWritesNothing() throws Exception {
    refuses("get\n", "put is gone");
    refuses("put\n  value\n", "put no longer has: key");
    refuses(
        "put\n  key\n  must give key\n  must give value\n",
        "put has a new demand: must give value");
    assertThat(file).hasContent(PROMISED);
  }

  private void refuses(String actual, String fault) {
    assertThatThrownBy(() -> Promises.parse(actual).check(file, true))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(fault);
  }

  @Test
  void acceptsAnAdditionAndPromisesItOnceItIsRecorded() throws Exception {
    Promises grown = Promises.parse("get\n  must give key\n\nput\n  key\n  value\n");

    grown.check(file, false);
    assertThat(file).hasContent(PROMISED);
    grown.check(file, true);

    assertThat(file).hasContent("# A head.\n\nget\n  must give key\n\nput\n  key\n  value\n");
    refuses(PROMISED, "get is gone");
  }
}
