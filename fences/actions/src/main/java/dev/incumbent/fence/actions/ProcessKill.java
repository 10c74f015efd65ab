package dev.incumbent.fence.actions;

import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.fencing.Incarnation;
import dev.incumbent.spi.ThisHost;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Kills the predecessor's process with SIGKILL if it runs on this machine, and waits until it has
 * exited. This requires permission to signal the process.
 *
 * <p>A process is the predecessor only if its host, process id <em>and</em> start time all match. A
 * process that has reused the id is never signalled, and proves that the predecessor has exited.
 *
 * <pre>
 * process with that id          action                 fenced
 * none                          none                   yes
 * started at another time       none                   yes: the id was reused
 * started a whole number of     none                   unknown: Linux derives start times from
 * seconds earlier or later                             the wall clock, which may have changed
 * started at that time          SIGKILL, then wait     yes
 *                               for exit or zombie
 * is this process               none                   no
 * other host or pod, or the     none                   unknown
 * incarnation names none
 * </pre>
 *
 * <p>Do not use this action between containers that share a host name but not a PID namespace,
 * unless they are pods that report their uid. It would mistake a predecessor in another container
 * for one that has exited.
 *
 * <p>Not guaranteed: that the predecessor's child processes stop, or that effects already in
 * flight, such as a request that was sent, are prevented.
 *
 * <p>Threads: thread-safe. A call blocks until the process has exited or the action times out.
 *
 * <p>The action fails for a predecessor in another pod: use {@code incumbent confirm-dead}, or a
 * {@link CommandAction} that deletes the pod by its uid and waits.
 */
public final class ProcessKill implements FencingAction {
  private static final long LOOK_MILLIS = 5;
  private static final long CLOCK_STEP_MILLIS = 1_000;

  /** What the candidate tells of itself, too. */
  private static final String POD_UID = "INCUMBENT_POD_UID";

  @Override
  public String name() {
    return "process kill";
  }

  @Override
  public void fence(FencingTarget target) throws IOException, InterruptedException {
    Incarnation process =
        target
            .predecessor()
            .process()
            .orElseThrow(
                () -> new IOException("the predecessor's incarnation does not identify a process"));
    requireThisHost(process);
    requireThisPod(process);
    Optional<ProcessHandle> found = ProcessHandle.of(process.pid());
    if (found.isPresent() && isSame(found.get(), process)) {
      kill(found.get(), target);
    }
  }

  private static void requireThisHost(Incarnation process) throws UnknownHostException {
    String here = ThisHost.name();
    if (!here.equals(process.host())) {
      throw new UnknownHostException(
          "the predecessor runs on host " + process.host() + ", not on " + here);
    }
  }

  /** Pods with the same name can run on different machines, each with its own process ids. */
  private static void requireThisPod(Incarnation process) throws IOException {
    Optional<String> pod = process.podUid();
    if (pod.isPresent() && !pod.get().equals(System.getenv(POD_UID))) {
      throw new IOException(
          "the predecessor ran in pod "
              + pod.get()
              + ", whose processes are not visible from here");
    }
  }

  /** Whether it is the predecessor, rather than another that has its id by now. */
  private static boolean isSame(ProcessHandle found, Incarnation process) throws IOException {
    Optional<Instant> start = found.info().startInstant();
    if (start.isEmpty()) {
      if (found.isAlive()) {
        throw new IOException("the start time of process " + process.pid() + " is unknown");
      }
      return false;
    }
    long apart = start.get().toEpochMilli() - process.startMillis();
    if (apart == 0) {
      return true;
    }
    if (found.equals(ProcessHandle.current())) {
      // A JVM asks for the time of the boot once: of its own start it never tells another time.
      return false;
    }
    if (apart % CLOCK_STEP_MILLIS == 0) {
      throw new IOException(
          "the start time of process "
              + process.pid()
              + " differs from the predecessor's by exactly "
              + apart / CLOCK_STEP_MILLIS
              + " s: the wall clock may have been changed");
    }
    return false;
  }

  private static void kill(ProcessHandle process, FencingTarget target)
      throws IOException, InterruptedException {
    if (process.equals(ProcessHandle.current())) {
      throw new IOException("the predecessor is this process");
    }
    if (target.remaining().get().isZero()) {
      throw new IOException("the timeout has expired");
    }
    boolean sent = process.destroyForcibly();
    while (process.isAlive() && !isZombie(process)) {
      if (target.remaining().get().isZero()) {
        throw new IOException(
            "process "
                + process.pid()
                + (sent ? " has not exited yet" : " could not be signalled: permission denied"));
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** Whether nothing of it runs any more, though its parent has not asked how it ended. */
  private static boolean isZombie(ProcessHandle process) {
    Path proc = Path.of("/proc", Long.toString(process.pid()));
    try (Stream<Path> threads = Files.list(proc.resolve("task"))) {
      String stat = Files.readString(proc.resolve("stat"));
      char state = stat.charAt(stat.lastIndexOf(')') + 2);
      return state == 'Z' && threads.count() == 1;
    } catch (IOException | StringIndexOutOfBoundsException _) {
      return false;
    }
  }
}
