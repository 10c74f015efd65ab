package dev.incumbent.coordinators.locks;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.coordinators.run.ReleasedJar;
import dev.incumbent.election.Freshness;
import dev.incumbent.locks.Locks;
import dev.incumbent.testing.Await;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two of the four processes run the last release, so a holder of each version is paused and
 * replaced.
 */
@Tag("postgresql")
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class MixedLockedCountersTest extends PostgresLockedCountersTest {
  /** Has no class of this version but the program. */
  private static String released = "";

  @Parameter boolean wide;

  @BeforeParameterizedClassInvocation
  static void buildRelease() throws Exception {
    released =
        String.join(
            File.pathSeparator,
            ReleasedJar.path().toString(),
            locationOf(CounterProgram.class),
            locationOf(HikariDataSource.class));
  }

  private static String locationOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }

  @Test
  void k6_aSweepFreesTheLockOfACrashedOlderReplica(@TempDir Path directory) throws Exception {
    String url = startPostgres().url();
    try (CounterProcesses processes = new CounterProcesses(directory, url, url);
        Incumbent uncalled = Incumbent.connect(url)) {
      Locks.Builder group = Locks.builder(uncalled, "counters");
      var key = (wide ? group.wide() : group).build().electionOf(0);
      var holder = processes.start("holder", released, wide);
      processes.stall(holder, CounterProgram.Stall.BEFORE_WRITE);
      holder.crash();
      var elections = uncalled.coordinator().elections();
      Await.until(() ->
          elections
              .find(key, Freshness.LINEARIZABLE)
              .get()
              .value()
              .orElseThrow()
              .view()
              .holder()
              .isEmpty());

      processes.stall(processes.start("next", released, wide), CounterProgram.Stall.BEFORE_WRITE);
    }
  }

  @Override
  boolean isWide() {
    return wide;
  }

  @Override
  String classPath(String process) {
    return Set.of("second", "third").contains(process) ? released : super.classPath(process);
  }
}
