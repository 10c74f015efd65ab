package dev.incumbent.gameday.fault;

import dev.incumbent.fencing.Incarnation;
import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.spi.ThisHost;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The processes of one candidate on this machine: the process that its incarnation names, that
 * process's children (for {@code run}, the watchdog), and their work, which is their descendants
 * and the process groups that those lead.
 *
 * <p>The candidate is identified by host, process id <em>and</em> start time, never by name, so a
 * reused process id is rejected.
 *
 * <p>A process that left the job's process group and whose parent has exited may not be found.
 */
public record CandidateProcesses(Incarnation incarnation, ProcessEntry main) {
  /** A snapshot of the candidate's processes. */
  public record Parts(ProcessEntry main, List<ProcessEntry> helpers, List<ProcessEntry> work) {
    public Parts {
      helpers = List.copyOf(helpers);
      work = List.copyOf(work);
    }

    /** Lists the work last, so that its supervisors are paused first. */
    public List<ProcessEntry> all() {
      List<ProcessEntry> all = new ArrayList<>(List.of(main));
      all.addAll(helpers);
      all.addAll(work);
      return all;
    }
  }

  /**
   * Finds the processes of an incarnation.
   *
   * @throws GameDayRefusedException if its process cannot be identified with certainty
   */
  static CandidateProcesses require(String text) {
    Incarnation incarnation =
        Incarnation.find(text).orElseThrow(() -> refused(text, "it does not identify a process"));
    String here = ThisHost.name();
    if (!incarnation.host().equals(here)) {
      throw refused(text, "it runs on host " + incarnation.host() + ", but this host is " + here);
    }
    if (!ProcessEntry.isSupported()) {
      throw refused(text, "this machine has no /proc in which to look up processes");
    }
    Optional<ProcessHandle> handle = ProcessHandle.of(incarnation.pid());
    Optional<Instant> start = handle.flatMap(found -> found.info().startInstant());
    ProcessEntry entry =
        ProcessEntry.find(incarnation.pid())
            .orElseThrow(() -> refused(text, "there is no process " + incarnation.pid()));
    if (start.isEmpty() || start.get().toEpochMilli() != incarnation.startMillis()) {
      throw refused(
          text,
          "process "
              + incarnation.pid()
              + " has a different start time: either it is not the candidate, or the wall "
              + "clock was changed");
    }
    return new CandidateProcesses(incarnation, entry).requireNotThisProcess();
  }

  private CandidateProcesses requireNotThisProcess() {
    long ownPid = ProcessHandle.current().pid();
    if (parts().all().stream().anyMatch(entry -> entry.pid() == ownPid)) {
      throw refused(incarnation.toString(), "this game day is one of its processes");
    }
    return this;
  }

  private static GameDayRefusedException refused(String incarnation, String why) {
    return new GameDayRefusedException("cannot act on incarnation '" + incarnation + "': " + why);
  }

  /** Reads the current processes. */
  public Parts parts() {
    List<ProcessEntry> all = ProcessEntry.all();
    List<ProcessEntry> helpers =
        all.stream().filter(entry -> entry.parent() == main.pid()).toList();
    List<ProcessEntry> work = descendants(all, helpers);
    TreeSet<Long> known = new TreeSet<>(List.of(main.pid()));
    helpers.forEach(entry -> known.add(entry.pid()));
    TreeSet<Long> groups = new TreeSet<>();
    work.stream().filter(e -> e.group() == e.pid()).forEach(e -> groups.add(e.pid()));
    List<ProcessEntry> members = new ArrayList<>(work);
    work.forEach(entry -> known.add(entry.pid()));
    all.stream()
        .filter(entry -> groups.contains(entry.group()) && !known.contains(entry.pid()))
        .forEach(members::add);
    return new Parts(main, helpers, members);
  }

  /** Returns the descendants of the roots, excluding the roots. */
  private static List<ProcessEntry> descendants(List<ProcessEntry> all, List<ProcessEntry> roots) {
    List<ProcessEntry> found = new ArrayList<>();
    List<ProcessEntry> next = roots;
    while (!next.isEmpty()) {
      TreeSet<Long> parents = new TreeSet<>();
      next.forEach(entry -> parents.add(entry.pid()));
      next = all.stream().filter(entry -> parents.contains(entry.parent())).toList();
      found.addAll(next);
    }
    return found;
  }

  /** Whether the process that the incarnation names is still running. */
  public boolean isAlive() {
    return main.isAlive();
  }
}
