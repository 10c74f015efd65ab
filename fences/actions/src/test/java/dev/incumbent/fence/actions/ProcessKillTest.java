package dev.incumbent.fence.actions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fencing.Incarnation;
import dev.incumbent.spi.ThisHost;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The predecessor's process is ended, and no other: each test looks at a real one. */
@Tag("client")
@EnabledOnOs(OS.LINUX)
final class ProcessKillTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final ProcessKill kill = new ProcessKill();
  private final List<ProcessHandle> started = new ArrayList<>();

  @AfterEach
  void endWhatWasStarted() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void s4_endsTheProcessWithThatIdAndStartAndWaitsUntilItIsGone() throws Exception {
    ProcessHandle process = sleeper().toHandle();

    kill.fence(Targets.of(Targets.onThisHost(process.pid(), start(process)), LONG));

    assertThat(Processes.runs(process)).as("but for its being reaped").isFalse();
  }

  @Test
  void findsAPredecessorFencedThatIsGone() throws Exception {
    Process process = sleeper();
    Incarnation gone = Targets.onThisHost(process.pid(), start(process.toHandle()));
    process.destroyForcibly().waitFor();

    kill.fence(Targets.of(gone, LONG));
    kill.fence(Targets.of(gone, LONG));
  }

  @ParameterizedTest
  @ValueSource(longs = {-86_400_010, -10, 10, 1_010})
  void s4_neverTouchesAProcessThatGotTheIdLater(long apartMillis) throws Exception {
    ProcessHandle other = sleeper().toHandle();

    kill.fence(Targets.of(Targets.onThisHost(other.pid(), start(other) - apartMillis), LONG));

    assertThat(other.isAlive()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {-3_600_000, -1_000, 1_000})
  void isInconclusiveIfTheWallClockMayHaveBeenSet(long apartMillis) throws Exception {
    ProcessHandle process = sleeper().toHandle();
    Incarnation shifted = Targets.onThisHost(process.pid(), start(process) - apartMillis);

    assertThatThrownBy(() -> kill.fence(Targets.of(shifted, LONG)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the wall clock may have been changed");

    assertThat(process.isAlive()).isTrue();
  }

  @Test
  void touchesNothingForAPredecessorOnAnotherHost() throws Exception {
    ProcessHandle process = sleeper().toHandle();
    Incarnation elsewhere =
        new Incarnation("elsewhere", process.pid(), start(process), "c", Optional.empty());

    assertThatThrownBy(() -> kill.fence(Targets.of(elsewhere, LONG)))
        .hasMessageContaining("elsewhere");

    assertThat(process.isAlive()).isTrue();
  }

  /** A pod that was deleted by force may run on beside its successor of the same name. */
  @Test
  void s4_knowsNothingOfAProcessInAnotherPod() {
    ProcessHandle self = ProcessHandle.current();
    Incarnation elsewhere =
        new Incarnation(
            ThisHost.name(), self.pid(), start(self) - 10, "c0ffee", Optional.of("another-pod"));

    assertThatThrownBy(() -> kill.fence(Targets.of(elsewhere, LONG)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("another-pod");
  }

  /** As in a container, whose program has the same id each time. */
  @Test
  void findsAPredecessorGoneWhoseIdThisProcessHas() throws Exception {
    ProcessHandle self = ProcessHandle.current();

    kill.fence(Targets.of(Targets.onThisHost(self.pid(), start(self) - 5_000), LONG));

    assertThat(self.isAlive()).isTrue();
  }

  @Test
  void refusesToEndItself() {
    ProcessHandle self = ProcessHandle.current();

    assertThatThrownBy(
            () -> kill.fence(Targets.of(Targets.onThisHost(self.pid(), start(self)), LONG)))
        .hasMessage("the predecessor is this process");
  }

  @Test
  void doesNotKnowAProcessFromATextOfAnotherForm() {
    assertThatThrownBy(() -> kill.fence(Targets.of("anna on web-1", LONG)))
        .hasMessage("the predecessor's incarnation does not identify a process");
  }

  @Test
  void anUnreapedProcessCountsAsGoneOnceItIsAZombie() throws Exception {
    Process parent =
        new ProcessBuilder("sh", "-c", "sleep 1000 & echo $!; exec sleep 1000 > /dev/null").start();
    started.add(parent.toHandle());
    long pid;
    try (BufferedReader reader = parent.inputReader()) {
      pid = Long.parseLong(reader.readLine());
    }
    ProcessHandle child = ProcessHandle.of(pid).orElseThrow();
    started.add(child);

    kill.fence(Targets.of(Targets.onThisHost(pid, start(child)), LONG));

    assertThat(Processes.runs(child)).isFalse();
  }

  @Test
  void sendsNothingWhenNoTimeIsLeft() throws Exception {
    ProcessHandle process = sleeper().toHandle();
    Incarnation late = Targets.onThisHost(process.pid(), start(process));

    assertThatThrownBy(() -> kill.fence(Targets.of(late, Duration.ZERO)))
        .hasMessage("the timeout has expired");

    assertThat(process.isAlive()).isTrue();
  }

  private Process sleeper() throws IOException {
    Process process = new ProcessBuilder("sleep", "1000").start();
    started.add(process.toHandle());
    return process;
  }

  private static long start(ProcessHandle process) {
    return process.info().startInstant().orElseThrow().toEpochMilli();
  }
}
