package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.lab.database.Cell.Driver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The fence warns of exactly the settings that the manual's table requires. */
@Tag("pools")
@Isolated
class StartupWarningTest {
  @ParameterizedTest
  @EnumSource
  void warnsOnlyIfTheRemedyIsMissing(Driver driver) throws Exception {
    CompatibilityTest.logOnlyWarnings();
    Path directory =
        Files.createTempDirectory(Files.createDirectories(Path.of("target")), "warnings-");
    Database database = StackContract.startWithTls(driver, directory.toAbsolutePath());
    try {
      database.createUser(Cell.USER);
      for (Cell cell : Cell.all()) {
        // Agroal 2 needs its own class loader, and has the same validators as Agroal 3.
        if (cell.driver() == driver && cell.pool() != Pool.AGROAL_2) {
          database.createSchema(cell.name(), Cell.USER);
          check(cell, database.primary().port());
        }
      }
    } finally {
      database.close();
    }
  }

  private static void check(Cell cell, int port) throws Exception {
    String url = cell.url(port);
    if (cell.wrapper() == Cell.Wrapper.AWS) {
      String remedy = "resetSessionStateOnClose=false";
      assertThat(warnings(cell, url.replace("&" + remedy, ""), true))
          .as(cell.name())
          .singleElement()
          .asString()
          .contains(remedy);
    }
    assertThat(warnings(cell, url, true)).as(cell.name()).isEmpty();
    if (!cell.pool().remedy.isEmpty()) {
      assertThat(warnings(cell, url, false))
          .as(cell.name())
          .singleElement()
          .asString()
          .contains(cell.pool().remedy.replace("`", ""));
    }
  }

  private static List<String> warnings(Cell cell, String url, boolean withRemedy) throws Exception {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Thread starter = Thread.currentThread();
    var handler =
        new StreamHandler() {
          @Override
          public void publish(LogRecord record) {
            // An earlier test's fence may still log on other threads.
            if (record.getLevel() == Level.WARNING && Thread.currentThread() == starter) {
              warnings.add(record.getMessage());
            }
          }
        };
    Logger log = Logger.getLogger("dev.incumbent.fence.jdbc");
    log.addHandler(handler);
    DataSource pool = cell.pool().open(url, cell.driverClass(), withRemedy);
    try {
      FencedDataSource.of(cell.wrap(pool)).create();
    } finally {
      log.removeHandler(handler);
      Pool.close(pool);
    }
    return warnings;
  }
}
