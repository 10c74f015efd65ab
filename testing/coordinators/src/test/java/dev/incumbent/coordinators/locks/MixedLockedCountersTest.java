package dev.incumbent.coordinators.locks;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.coordinators.run.ReleasedJar;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Two of the four processes run 0.6.0, so a holder of each version is paused and replaced. */
@Tag("postgresql")
final class MixedLockedCountersTest extends PostgresLockedCountersTest {
  /** Has no class of this version but the program. */
  private static String released = "";

  @BeforeAll
  static void buildRelease() throws Exception {
    released =
        String.join(
            File.pathSeparator,
            ReleasedJar.SIXTH.path().toString(),
            locationOf(CounterProgram.class),
            locationOf(HikariDataSource.class));
  }

  private static String locationOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  @Override
  String classPath(String process) {
    return Set.of("second", "third").contains(process) ? released : super.classPath(process);
  }
}
