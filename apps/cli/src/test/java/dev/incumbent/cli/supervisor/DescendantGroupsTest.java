package dev.incumbent.cli.supervisor;

import static dev.incumbent.cli.supervisor.Rig.end;
import static dev.incumbent.cli.supervisor.Rig.inMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S-5 for the process groups that the command's descendants create. */
@Tag("cli")
final class DescendantGroupsTest extends Supervised {
  private final List<ProcessHandle> started = new ArrayList<>();

  @BeforeEach
  void copyJob() throws Exception {
    rig.resource("job.pl");
  }

  @AfterEach
  void killWhatRemains() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "timeout 600 JOB; true",
        "timeout 600 timeout 600 JOB | cat",
        "bash -c 'set -m; JOB & wait'",
        // An orphan from its start, and one whose group has also lost its leader.
        "(timeout 600 JOB &); sleep 600",
        "bash -c 'set -m; (JOB &) & wait'; sleep 600"
      })
  void s5_stopsAndAwaitsThem(String script) throws Exception {
    Supervisor supervisor = start(script);

    supervisor.stop();

    assertAllEnded(supervisor);
    assertThat(supervisor.detached()).isEmpty();
  }

  @Test
  void sendsSigtermFirst() throws Exception {
    String[] command = command("bash -c 'set -m; JOB & wait'");
    Supervisor supervisor = rig.supervise(Perl.find(), patient(command), inMillis(FAR));
    awaitWorkers();

    supervisor.stop();

    Await.until("SIGTERM has arrived", () -> stamps.has("TERM"));
  }

  @Test
  void stopsWhatRemainsAfterAForwardedSignal() throws Exception {
    Supervisor supervisor = start("timeout 600 JOB; true");

    supervisor.forward(ForwardedSignal.TERM);

    assertAllEnded(supervisor);
  }

  @Test
  void awaitsAGroupThatTheCommandCreatesAsItExits() throws Exception {
    List<String> command = List.of(command("bash -c 'set -m; (sleep 1; touch done) &'"));
    SupervisorConfig config =
        new SupervisorConfig(command, Map.of(), Rig.GRACE, Rig.BOUND, Rig.MARGIN, System::nanoTime);

    Supervisor supervisor = rig.supervise(Perl.find(), config, inMillis(FAR));

    assertThat(end(supervisor).groupEmpty()).isTrue();
    assertThat(directory.resolve("done")).exists();
  }

  @Test
  void findsThemByTheirParentsWhereItCannotInheritOrphans() throws Exception {
    SupervisorConfig config = rig.config(command("timeout 600 JOB; true"));
    Supervisor supervisor = rig.supervise(rig.perlWith("NoSyscall", ""), config, inMillis(FAR));
    awaitWorkers();

    supervisor.stop();

    assertAllEnded(supervisor);
  }

  @Test
  void reapsTheOrphansThatItInherits() throws Exception {
    Supervisor supervisor = start("(JOB &); sleep 600");

    started.forEach(ProcessHandle::destroyForcibly);

    Await.until(
        "no zombie is left",
        () -> stamps.pids().stream().noneMatch(it -> Files.exists(Path.of("/proc/" + it))));
    assertThat(supervisor.ended()).isNotDone();
  }

  @Test
  void leavesTheGroupsOfADetachedSession() throws Exception {
    Supervisor supervisor = start("setsid bash -c 'set -m; JOB &' & sleep 600");

    supervisor.stop();

    assertThat(end(supervisor).groupEmpty()).isTrue();
    assertThat(supervisor.detached()).hasSameElementsAs(stamps.pids()).allMatch(Rig::isAlive);
  }

  /** The other group is in the command's session, and is younger than the command. */
  @ParameterizedTest
  @ValueSource(strings = {"", "exit if fork;"})
  void neverSignalsAnotherGroupThatADescendantHasJoined(String leaderExits) throws Exception {
    String join = "perl -e 'setpgrp 0, shift or die; exec @ARGV' $(cat group) JOB";
    String script = "until [ -s group ]; do sleep 0.1; done; " + join + " & wait";
    Supervisor supervisor = rig.supervise(inMillis(FAR), command(script));
    String other = "setpgrp; " + leaderExits + " print qq(other $$ ), getpgrp, qq(\\n); sleep 600";
    String[] ids = rig.start(new ProcessBuilder("perl", "-e", "$| = 1; " + other)).line("other");
    ProcessHandle bystander = ProcessHandle.of(Long.parseLong(ids[1])).orElseThrow();
    started.add(bystander);
    Files.writeString(directory.resolve("group"), ids[2]);
    awaitWorkers();

    supervisor.stop();

    assertThat(end(supervisor).groupEmpty()).isTrue();
    assertThat(Rig.isAlive(bystander.pid())).isTrue();
    assertThat(supervisor.detached()).hasSameElementsAs(stamps.pids());
  }

  private void assertAllEnded(Supervisor supervisor) throws Exception {
    assertThat(end(supervisor).groupEmpty()).isTrue();
    assertThat(stamps.pids()).noneMatch(Rig::isAlive);
  }

  private Supervisor start(String script) throws Exception {
    Supervisor supervisor = rig.supervise(inMillis(FAR), command(script));
    awaitWorkers();
    return supervisor;
  }

  private String[] command(String script) {
    return Rig.shell(
        "cd " + directory + "; " + script.replace("JOB", "perl job.pl stamps note TERM fork"));
  }

  private void awaitWorkers() {
    stamps.awaitProcesses(3);
    stamps.pids().forEach(pid -> ProcessHandle.of(pid).ifPresent(started::add));
  }
}
