package dev.incumbent.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.incumbent.cli.ClassArchive;
import dev.incumbent.cli.CommandLineRun;
import dev.incumbent.cli.run.FaultyMain.Shortage;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.DefaultSignals;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real processes of the command line that hit an {@link Error} or run out of memory. The command of
 * {@code run} ignores SIGTERM. It must always end, and its lease must not be released before that.
 */
@Tag("cli")
@ExtendWith(ClassArchive.class)
final class HaltTest {
  /** The command can run before the loop has read its group, without which nothing is released. */
  private static final String ONCE_SUPERVISED = "after:Supervisor.ended ";

  @TempDir Path directory;
  private Optional<ProcessHandle> command = Optional.empty();

  @AfterEach
  void endCommand() {
    command.ifPresent(ProcessHandle::destroyForcibly);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WatchdogChannel.await",
        "SupervisorLoop.nanosUntilOverdue",
        "WatchdogCommands.take",
        "WatchdogChannel.send"
      })
  void killsTheCommandAndThenReleasesAfterAnErrorInTheLoop(String steps) throws Exception {
    try (RunProcess run = startRun("-Dsteps=" + ONCE_SUPERVISED + steps)) {
      awaitCommand();
      trigger();

      assertThat(run.exitCode()).as(run.text()).isEqualTo(125);
      assertThat(run.text()).contains("injected in " + steps);
      assertThat(isCommandAlive()).isFalse();
      assertThat(isHeld()).as(run.text()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // A report may be lost.
        "WatchdogChannel.read",
        // The takeover fails.
        "WatchdogChannel.await ProcessGroup.kill",
        "WatchdogChannel.await Perl.run",
        "WatchdogChannel.await SupervisorLoop.end",
        "WatchdogChannel.await ProcessGroup.kill ProcessGroup.killCurrentMembers",
        // The leader's own thread fails.
        "Supervisor.extend",
        "Supervisor.extend Supervisor.close"
      })
  void haltsWithoutReleasingAfterAnError(String steps) throws Exception {
    try (RunProcess run = startRun("-Dsteps=" + ONCE_SUPERVISED + steps)) {
      awaitCommand();
      trigger();

      assertHalts(run, "injected in ");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SupervisorLoop.takeOver", "ProcessGroup.kill", "Perl.run"})
  void haltsWithoutReleasingIfItCannotReplaceADeadWatchdog(String steps) throws Exception {
    try (RunProcess run = startRun("-Dsteps=" + steps)) {
      awaitCommand();
      trigger();
      run.watchdog().destroyForcibly();

      assertHalts(run, "injected in " + steps);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "WatchdogProcess.accept, false",
    "WatchdogProcess.readHello, false",
    "Supervisor.startLines, false",
    "WatchdogChannel.send, true",
    "Supervisor.awaitFork, true",
    "SupervisorLoop.handleReport, true"
  })
  void releasesAfterAnErrorAtTheStartOnlyIfTheCommandCannotHaveStarted(String steps, boolean held)
      throws Exception {
    trigger();
    try (RunProcess run = startRun("-Dsteps=" + steps)) {
      assertThat(run.exitCode()).as(run.text()).isEqualTo(125);
      assertThat(run.text()).contains("injected in " + steps);
      assertThat(isHeld()).isEqualTo(held);
      Await.until("the command has ended", () -> !isCommandAlive());
    }
  }

  @ParameterizedTest
  @EnumSource(names = "NO_THREAD", mode = EnumSource.Mode.EXCLUDE)
  void runHaltsWithoutReleasingWhenItIsOutOfHeap(Shortage shortage) throws Exception {
    try (RunProcess run = startRun("-Dmemory=" + shortage)) {
      awaitCommand();
      trigger();

      assertHalts(run, "out of memory");
    }
  }

  @ParameterizedTest
  @CsvSource({"agent, listening on", "exporter, serving", "ui, serving"})
  void serviceHaltsWhenItIsOutOfHeap(String name, String ready) throws Exception {
    createDatabase();
    try (RunProcess service = start("-Dmemory=FULL", name, "--http", "127.0.0.1:" + Ports.free())) {
      service.awaitSaid(ready);
      trigger();

      assertThat(service.exitCode()).as(service.text()).isEqualTo(125);
      assertThat(service.text()).contains("out of memory");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "agent, listening on, agent.ApiRequest, ApiServer.route",
    "exporter, serving, cli.http.BrowserOptions, HttpPages.render",
    "ui, serving, cli.http.BrowserOptions, HttpPages.render"
  })
  void serviceHaltsWhenOneRequestIsOutOfHeap(String name, String ready, String beside, String step)
      throws Exception {
    List<String> fault = List.of("-Dbeside=dev.incumbent." + beside, "-Dsteps=" + step);
    createDatabase();
    int port = Ports.free();
    try (RunProcess service = start(fault, name, "--http", "127.0.0.1:" + port)) {
      service.awaitSaid(ready);
      trigger();
      try (Socket socket = new Socket("127.0.0.1", port)) {
        socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));

        assertThat(service.exitCode()).as(service.text()).isEqualTo(125);
      }
      assertThat(service.text()).contains("out of memory");
    }
  }

  @Test
  void survivesAThreadThatCannotStartAndClearedSoftReferences() throws Exception {
    try (RunProcess run = startRun("-Dmemory=NO_THREAD")) {
      awaitCommand();
      trigger();
      run.awaitSaid("Exception in thread \"fault\" java.lang.OutOfMemoryError");

      assertThat(isCommandAlive()).isTrue();
      command.orElseThrow().destroyForcibly();
      assertThat(run.exitCode()).as(run.text()).isEqualTo(128 + 9);
      assertThat(isHeld()).isFalse();
    }
  }

  private void assertHalts(RunProcess run, String message) throws Exception {
    assertThat(run.exitCode()).as(run.text()).isEqualTo(125);
    assertThat(run.text()).contains(message);
    assertThat(isHeld()).as(run.text()).isTrue();
    Await.until("the command has ended", () -> !isCommandAlive());
  }

  private RunProcess startRun(String fault) throws IOException {
    String script = "trap '' TERM; echo $$ started > \"$0\"; exec sleep 300";
    String pid = directory.resolve("pid").toString();
    return start(
        fault, "run", "--ttl", "60s", "--grace", "500ms", "orders", "--", "sh", "-c", script, pid);
  }

  private RunProcess start(String fault, String... arguments) throws IOException {
    return start(List.of(fault), arguments);
  }

  private RunProcess start(List<String> fault, String... arguments) throws IOException {
    List<String> line = new ArrayList<>(RunProcess.commandLine());
    line.remove(line.size() - 1);
    line.addAll(List.of("-Xmx48m", "-XX:SoftRefLRUPolicyMSPerMB=0"));
    line.addAll(fault);
    line.add("-Dtrigger=" + directory.resolve("trigger"));
    line.addAll(List.of(FaultyMain.class.getName(), "--coordinator", uri()));
    line.addAll(List.of(arguments));
    Path log = directory.resolve("log");
    ProcessBuilder builder = new ProcessBuilder(DefaultSignals.around(line));
    builder.environment().put("HOME", directory.toString()); // for the agent's token
    return new RunProcess(
        builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  /** The exporter and the dashboard do not create it. */
  private void createDatabase() throws Exception {
    Path log = directory.resolve("first");
    try (RunProcess run = RunProcess.start(log, "--coordinator", uri(), "run", "a", "--", "true")) {
      assertThat(run.exitCode()).as(run.text()).isZero();
    }
  }

  private String uri() {
    return "jdbc:sqlite:" + directory.resolve("elections.db");
  }

  private void trigger() throws IOException {
    Files.createFile(directory.resolve("trigger"));
  }

  private void awaitCommand() throws IOException {
    RunProcess.awaitIn(directory.resolve("pid"), "started");
    command = ProcessHandle.of(Long.parseLong(commandPid()));
  }

  private String commandPid() throws IOException {
    return Files.readString(directory.resolve("pid")).split(" ", -1)[0];
  }

  private boolean isCommandAlive() {
    try {
      return !Files.readString(Path.of("/proc", commandPid(), "stat")).contains(") Z ");
    } catch (IOException _) {
      return false;
    }
  }

  private boolean isHeld() {
    CommandLineRun show = CommandLineRun.at(uri(), "--json", "show", "orders");
    assertThat(show.exitCode()).as(show.err()).isZero();
    JsonElement holder = JsonParser.parseString(show.out()).getAsJsonObject().get("holder");
    return holder != null && !holder.isJsonNull();
  }
}
