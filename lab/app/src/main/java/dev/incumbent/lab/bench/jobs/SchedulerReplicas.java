package dev.incumbent.lab.bench.jobs;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.harness.JobWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One scheduler's three replicas, and the faults that are injected into them. A replica that has
 * exited is restarted, as an orchestrator would do.
 *
 * <p>One thread at a time injects faults. The replicas' output arrives on other threads.
 */
final class SchedulerReplicas {
  /** Longer than every scheduler's lease, except that of db-scheduler at its defaults. */
  static final Duration PAUSE = Duration.ofSeconds(25);

  static final int COUNT = 3;
  static final List<String> JVM_OPTIONS = List.of("-Xmx128m", "-XX:TieredStopAtLevel=1");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration INTO_RUN = Duration.ofMillis(500);

  /** Keeps the start of a JVM out of the first seconds after a crash. */
  private static final Duration RESTART_DELAY = Duration.ofSeconds(4);

  /** How long a fault waits for a run to start. It is longer than the longest polling interval. */
  private static final Duration VICTIM_WAIT = Duration.ofSeconds(12);

  private static final Duration RECENT_STEP = Duration.ofMillis(1_200);

  /** What one process has printed. */
  private static final class ReplicaState {
    final Set<String> running = new HashSet<>();
    boolean ready;
    long startNanos = System.nanoTime() - TIMEOUT.toNanos();
    long stepNanos = startNanos;
  }

  private record Replica(ChildProcess process, ReplicaState state) {}

  private final ChildProcesses children;
  private final ComparedScheduler scheduler;
  private final JobWorkload workload;
  private final Path peers;
  private final List<Replica> replicas = new ArrayList<>();

  /** When each job was cut short by a crash, until it starts again. */
  private final Map<String, Long> crashedNanos = new HashMap<>();

  private final Figure resumes = Figure.millis();
  private int unexpectedExits;

  SchedulerReplicas(
      ChildProcesses children, ComparedScheduler scheduler, JobWorkload workload, Path peers) {
    this.children = children;
    this.scheduler = scheduler;
    this.workload = workload;
    this.peers = peers;
    for (int i = 0; i < COUNT; i++) {
      replicas.add(start(i));
    }
  }

  private Replica start(int number) {
    ReplicaState state = new ReplicaState();
    String name = scheduler.label + "-" + number;
    List<String> mainAndArgs =
        List.of(
            scheduler.mainClass,
            workload.url(),
            Boolean.toString(workload.idle()),
            scheduler.variant);
    return new Replica(
        scheduler == ComparedScheduler.INCUMBENT
            ? children.java(name, JVM_OPTIONS, mainAndArgs, line -> printed(state, line))
            : children.javaOn(peers, name, JVM_OPTIONS, mainAndArgs, line -> printed(state, line)),
        state);
  }

  private synchronized void printed(ReplicaState state, String line) {
    long now = System.nanoTime();
    String job = line.substring(line.indexOf(' ') + 1);
    if (line.equals("ready")) {
      state.ready = true;
    } else if (line.equals("step")) {
      state.stepNanos = now;
    } else if (line.startsWith("end ")) {
      state.running.remove(job);
    } else if (line.startsWith("start ")) {
      state.running.add(job);
      state.startNanos = now;
      Optional.ofNullable(crashedNanos.remove(job)).ifPresent(it -> resumes.addNanos(now - it));
    }
    notifyAll();
  }

  synchronized void awaitReady() throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (Replica replica : replicas) {
      while (!replica.state().ready) {
        String name = replica.process().name();
        if (!replica.process().isAlive() || System.nanoTime() - deadline > 0) {
          throw new IllegalStateException(name + " did not start: " + children.lastWords(name));
        }
        wait(100);
      }
    }
  }

  /** Restarts exited replicas until {@code System.nanoTime} has reached the value. */
  void superviseUntil(long nanos) throws InterruptedException {
    do {
      for (int i = 0; i < COUNT; i++) {
        ChildProcess process = replicas.get(i).process();
        if (!process.isAlive()) {
          unexpectedExits += process.isEndExpected() ? 0 : 1;
          replicas.set(i, start(i));
        }
      }
      Thread.sleep(100);
    } while (System.nanoTime() - nanos < 0);
  }

  /** SIGKILL in the middle of a run. */
  void crash() throws InterruptedException {
    Replica victim = awaitVictim(false);
    synchronized (this) {
      long now = victim.process().crash();
      victim.state().running.forEach(job -> crashedNanos.put(job, now));
    }
    Thread.sleep(RESTART_DELAY.toMillis());
  }

  /** SIGSTOP in the middle of a run, and of the control job's run if there is one. */
  void pause() throws InterruptedException {
    ChildProcess victim = awaitVictim(scheduler == ComparedScheduler.INCUMBENT).process();
    victim.signal("STOP");
    superviseUntil(System.nanoTime() + PAUSE.toNanos());
    victim.signal("CONT");
  }

  /** SIGTERM in the middle of a run. */
  void terminate() throws InterruptedException {
    awaitVictim(false).process().signal("TERM");
  }

  /**
   * Returns the next replica that starts a run, shortly after that start. If none does in time,
   * returns any running replica.
   */
  private Replica awaitVictim(boolean withControl) throws InterruptedException {
    long since = System.nanoTime();
    Optional<Replica> victim = Optional.empty();
    synchronized (this) {
      while (victim.isEmpty()) {
        wait(100);
        long now = System.nanoTime();
        boolean isLate = now - since > VICTIM_WAIT.toNanos();
        if (now - since > TIMEOUT.toNanos()) {
          throw new IllegalStateException("no replica of " + scheduler.label + " is running");
        }
        victim =
            replicas.stream()
                .filter(it -> it.process().isAlive() && !it.process().isEndExpected())
                .filter(it -> isLate || it.state().startNanos - since > 0)
                .filter(it ->
                    !withControl
                        || now - it.state().stepNanos < RECENT_STEP.toNanos()
                        || now - since > 2 * VICTIM_WAIT.toNanos())
                .findFirst();
      }
    }
    TimeUnit.NANOSECONDS.sleep(INTO_RUN.toNanos());
    return victim.get();
  }

  /** From each crash to the next start of each job that it cut short. Call it after the faults. */
  synchronized Figure resumes() {
    Figure copy = Figure.millis();
    copy.addAll(resumes);
    return copy;
  }

  /** How many jobs that a crash cut short have not started again. */
  synchronized int stuck() {
    return crashedNanos.size();
  }

  int unexpectedExits() {
    return unexpectedExits;
  }

  void kill() throws InterruptedException {
    replicas.forEach(it -> it.process().crash());
    for (Replica replica : replicas) {
      boolean _ = replica.process().awaitEnd(TIMEOUT);
    }
  }
}
