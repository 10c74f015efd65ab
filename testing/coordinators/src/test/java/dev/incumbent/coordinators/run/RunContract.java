package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.StoreServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code incumbent run} in two processes at one server: whoever leads is cut off from it, paused,
 * and killed.
 */
@Timeout(600)
public abstract class RunContract {
  private static final String PASSWORD = "not-to-be-shown";

  /** What the command says, and what the client under it logs. */
  private static final String OURS = "(incumbent: |\\S+ (INFO|WARNING) dev[.]incumbent[.]).*";

  @TempDir Path folder;

  /** A server of this test's own, or an aborted test where there is none. */
  protected abstract StoreServer begin() throws Exception;

  /** A place on that server that no candidate has used. */
  protected String unusedUrl(StoreServer server) {
    return server.url();
  }

  @Test
  public void l1_theOtherRunsTheJobAfterItsLeaderIsCutOffPausedAndKilled() throws Exception {
    StoreServer server = begin();
    JobLog jobs = new JobLog(folder);
    try (Replica anna = Replica.start(jobs, "anna", server);
        Replica ben = Replica.start(jobs, "ben", server)) {
      List<Replica> both = List.of(anna, ben);
      // Each has found its turn, or whose it is.
      both.forEach(it -> it.awaitSaid("' leads "));

      Replica cutOff = jobs.awaitLeader(both);
      cutOff.wire().fallSilent();
      jobs.awaitTakeoverFrom(cutOff);
      cutOff.wire().mend();

      Replica paused = jobs.awaitLeader(both);
      paused.signal("STOP");
      jobs.awaitTakeoverFrom(paused);
      paused.signal("CONT");

      Replica killed = jobs.awaitLeader(both);
      killed.close();
      jobs.awaitTakeoverFrom(killed);
      both.forEach(RunContract::assertReadsWell);
    } finally {
      server.stop();
    }
    jobs.assertOneAtATime();
  }

  @Test
  public void doctorPassesOnAHealthyServerAndFailsWithoutIt() throws Exception {
    StoreServer server = begin();
    String[] doctor = {"doctor", "--coordinator", server.url()};
    // On a busy machine, loading the store's client can exceed the default timeout.
    String[] patient = {"doctor", "--coordinator", server.url(), "--timeout", "30s"};
    try {
      RunnableJar.Answer healthy = RunnableJar.run(folder, List.of(), patient);
      assertThat(healthy.exitCode()).as(healthy.text()).isZero();
      assertThat(healthy.text()).contains("won and released").doesNotContain(PASSWORD);
    } finally {
      server.stop();
    }
    RunnableJar.Answer gone = RunnableJar.run(folder, List.of(), doctor);
    assertThat(gone.exitCode()).as(gone.text()).isEqualTo(1);
    assertThat(gone.text()).contains("FAIL  reachable").doesNotContain(PASSWORD);
  }

  @Test
  public void commandsThatReadLeaveTheStoreUnused() throws Exception {
    StoreServer server = begin();
    String url = unusedUrl(server);
    try {
      RunnableJar.Answer list = read(url, "list", "30s");
      assertThat(list.exitCode()).as(list.text()).isZero();
      assertThat(read(url, "observe", "5s").exitCode()).isZero();
      assertThat(read(url, "status", "30s").text()).contains("available  unused");
    } finally {
      server.stop();
    }
  }

  private RunnableJar.Answer read(String url, String command, String timeout) throws Exception {
    return RunnableJar.run(folder, List.of(), command, "--coordinator", url, "--timeout", timeout);
  }

  /** No word of a library's, no stack trace, no secret: only lines that are for people. */
  private static void assertReadsWell(Replica replica) {
    assertThat(replica.said().lines()).allMatch(line -> line.matches(OURS));
    assertThat(replica.said()).doesNotContain("Exception", PASSWORD);
  }
}
