package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.database.Cell.Driver;
import dev.incumbent.lab.database.Cell.Wrapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/** {@link CompatibilityTest} requires every cell to pass. This checks which cells there are. */
class MatrixTableTest {
  private static final Path PAGE = Path.of("../../docs/reference/jdbc-fence.md");

  private static final List<List<?>> DIMENSIONS =
      List.of(
          List.of(Pool.values()),
          List.of(Wrapper.values()),
          List.of(Driver.values()),
          List.of(true, false));

  @Test
  void cellsCoverEveryPairOfValues() {
    assertThat(missingPairs(Cell.all())).isEmpty();
  }

  @Test
  void reportsPairThatNoCellCovers() {
    List<Cell> cells = new ArrayList<>(Cell.all());
    cells.removeIf(it -> it.pool() == Pool.TOMCAT && it.tls());

    assertThat(missingPairs(cells)).contains(List.of(Pool.TOMCAT, true));
  }

  @Test
  void manualListsExactlyTheCells() throws IOException {
    List<String> table =
        Files.readAllLines(PAGE).stream()
            .dropWhile(line -> !line.startsWith("| pool |"))
            .takeWhile(line -> line.startsWith("|"))
            .filter(line -> !line.startsWith("|---"))
            .toList();

    assertThat(table).containsExactlyElementsOf(expectedTable());
  }

  private static List<String> expectedTable() {
    StringJoiner head = new StringJoiner(" | ", "| pool | ", " | required setting |");
    List.of(Wrapper.values()).forEach(it -> head.add(it.title));
    List<String> lines = new ArrayList<>(List.of(head.toString()));
    for (Pool pool : Pool.values()) {
      StringJoiner row = new StringJoiner(" | ", "| ", " |").add(pool.title);
      Cell.all().stream()
          .filter(it -> it.pool() == pool)
          .forEach(it -> row.add(it.driver().title + (it.tls() ? ", TLS" : "")));
      lines.add(row.add(pool.remedy.isEmpty() ? "none" : pool.remedy).toString());
    }
    return lines;
  }

  private static List<List<Object>> missingPairs(List<Cell> cells) {
    List<List<Object>> missing = new ArrayList<>();
    for (int i = 0; i < DIMENSIONS.size(); i++) {
      for (List<?> later : DIMENSIONS.subList(i + 1, DIMENSIONS.size())) {
        DIMENSIONS
            .get(i)
            .forEach(first -> later.forEach(second -> missing.add(List.of(first, second))));
      }
    }
    for (Cell cell : cells) {
      missing.removeIf(
          List.of(cell.pool(), cell.wrapper(), cell.driver(), cell.tls())::containsAll);
    }
    return missing;
  }
}
