package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.locks.CounterProgram.Stall;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes increment counters in PostgreSQL under locks, through faults. */
abstract class LockedCountersContract {
  private static final int COMMITS = 3;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private CounterProcesses processes;

  /** A step that crashes the coordinator's primary, and may return before another serves. */
  interface Failover {
    void run() throws Exception;
  }

  /**
   * Running servers.
   *
   * @param database the URL of the counters and the fence
   */
  record Servers(String coordinator, String database, Failover failover) {}

  abstract Servers start(Path directory) throws Exception;

  /** Called before the failover, so that the replica can miss the next few acquisitions. */
  void delayReplication() {}

  String classPath(String process) {
    return System.getProperty("java.class.path");
  }

  boolean isWide() {
    return false;
  }

  final void closeLater(AutoCloseable resource) {
    resources.add(0, resource);
  }

  final PostgresServer startPostgres(String... settings) throws Exception {
    PostgresServer server = PostgresServer.begin(List.of(settings));
    closeLater(server::destroy);
    return server;
  }

  @AfterEach
  final void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  final void k1_losesNoUpdateThroughPausesKillsAndAFailoverThoughTheControlDoes(
      @TempDir Path directory) throws Exception {
    Servers servers = start(directory);
    processes = new CounterProcesses(directory, servers.coordinator(), servers.database());
    closeLater(processes);
    ChildProcess first = startLoop("first");
    ChildProcess second = startLoop("second");
    ChildProcess third = startLoop("third");
    ChildProcess fourth = processes.start("fourth", classPath("fourth"), isWide());
    awaitProgress(first, second, third);

    pauseHolder(first, Stall.BEFORE_WRITE, () -> {});
    assertThat(processes.lostUpdates("control")).isPositive();
    killHolder(second, Stall.BEFORE_COMMIT);
    fourth.say("loop");
    pauseHolder(third, Stall.BEFORE_COMMIT, () -> {});
    awaitProgress(first, third, fourth);

    delayReplication();
    awaitProgress(first, third, fourth);
    pauseHolder(fourth, Stall.BEFORE_WRITE, servers.failover());
    awaitProgress(first, third, fourth);
    first.crash();
    awaitProgress(third, fourth);

    processes.assertThatNoFencedUpdateIsLost();
  }

  private ChildProcess startLoop(String name) {
    ChildProcess process = processes.start(name, classPath(name), isWide());
    process.say("loop");
    return process;
  }

  private void pauseHolder(ChildProcess holder, Stall place, Failover meanwhile) throws Exception {
    String attempt = processes.stall(holder, place);
    processes.pause(holder);
    meanwhile.run();
    awaitSuccessor();
    assertThat(processes.resume(holder, attempt)).doesNotContain("committed", "returned");
  }

  private void killHolder(ChildProcess holder, Stall place) throws Exception {
    processes.stall(holder, place);
    holder.crash();
    awaitSuccessor();
  }

  private void awaitSuccessor() throws Exception {
    long before = processes.counter("fenced", 0);
    Await.until("another process has the key", () -> processes.counter("fenced", 0) > before);
  }

  private void awaitProgress(ChildProcess... running) throws Exception {
    for (ChildProcess process : running) {
      processes.awaitCommits(process, COMMITS);
    }
  }
}
