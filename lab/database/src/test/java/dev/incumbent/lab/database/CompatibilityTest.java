package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.p6spy.engine.spy.appender.Slf4JLogger;
import dev.incumbent.lab.database.Cell.Driver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Runs the contract on all cells together, or on those whose name the property {@code cells} finds.
 *
 * <p>After each fault, work resumes, the pool has all its connections, each of them can write, and
 * no other session was harmed.
 */
@Tag("pools")
class CompatibilityTest {
  /** P6Spy would write every statement to a file, and Logback's default level is DEBUG. */
  @BeforeAll
  static void logOnlyWarnings() {
    System.setProperty("p6spy.config.appender", Slf4JLogger.class.getName());
    ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
  }

  @TestFactory
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  Stream<DynamicTest> everyStackKeepsTheContract() throws Exception {
    Pattern wanted = Pattern.compile(System.getProperty("cells", ""));
    List<Cell> cells = Cell.all().stream().filter(it -> wanted.matcher(it.name()).find()).toList();
    assertThat(cells).as("the cells that match '%s'", wanted).isNotEmpty();
    Path directory =
        Files.createTempDirectory(Files.createDirectories(Path.of("target")), "pools-");

    Map<Driver, Future<Map<Cell, String>>> failures = new EnumMap<>(Driver.class);
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      cells.stream()
          .collect(Collectors.groupingBy(Cell::driver))
          .forEach((driver, group) ->
              failures.put(
                  driver, threads.submit(() -> StackContract.run(driver, group, directory))));
      threads.shutdown();
      assertThat(threads.awaitTermination(1, TimeUnit.HOURS)).isTrue();
    } finally {
      threads.shutdownNow();
    }

    return cells.stream()
        .map(cell ->
            dynamicTest(
                cell.name(),
                () ->
                    assertThat(failures.get(cell.driver()).get().get(cell))
                        .as(cell.name())
                        .isNull()));
  }
}
