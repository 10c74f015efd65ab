package dev.incumbent.coordinators.outages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.run.ReleasedJar;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.Outages;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** L-11 beside a standby of the last release. */
@Tag("postgresql")
final class MixedOutageTest extends OutageFixture {
  private static final String STANDBY =
      """
      import dev.incumbent.*;
      import dev.incumbent.fence.jdbc.FencedDataSource;

      class Standby {
        public static void main(String[] arguments) throws Exception {
          var source = new org.postgresql.ds.PGSimpleDataSource();
          source.setUrl(arguments[1]);
          var options = LeadOptions.defaults().fencedBy(FencedDataSource.of(source).fence());
          Incumbent.connect(arguments[0]).lead("orders", options, leadership -> {
            System.out.println("leads with " + leadership.token().value());
            leadership.stopSignal().await();
          });
          System.in.read();
        }
      }
      """;

  @TempDir Path directory;

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  @Test
  void l11_itWaitsDuringAnOutageAndReplacesAnIsolatedLeader() throws Exception {
    Replica leader = leader();
    Path log = directory.resolve("standby.log");
    Process standby =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                ReleasedJar.path().toString(),
                Files.writeString(directory.resolve("Standby.java"), STANDBY).toString(),
                elections.url(),
                database.url())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    closeLater(standby::destroyForcibly);
    Leading.awaitQueue(operator);

    elections.stop();
    Outages.awaitSurviving(leader.incumbent.coordinator(), leader.leadership);
    elections.start();
    leader.assertKeepsWriting();
    assertThat(Files.readString(log)).doesNotContain("leads with");

    leader.toCoordinator.cut();
    Await.until(() -> Files.readString(log).contains("leads with 2"));
    leader.assertWriteIsRejected();
    assertThat(leader.awaitStop()).isEqualTo(Cause.LOST);
  }
}
