package dev.incumbent.gameday.fault;

import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.gameday.observation.InitialState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leader's processes, identified once before the fault is injected. */
public final class LeaderProcesses {
  private @Nullable CandidateProcesses candidate;

  /** Finds the processes. The check fails if they cannot be identified or signalled. */
  public Precondition find(InitialState initial) {
    return Precondition.of("incarnation", () -> locate(initial));
  }

  private String locate(InitialState initial) {
    if (initial.view().holder().isEmpty()) {
      throw new GameDayRefusedException("the election has no leader");
    }
    CandidateProcesses found = CandidateProcesses.require(initial.holder().incarnation());
    ProcessStopper.requirePermission(found.parts().all());
    candidate = found;
    return initial.holder().incarnation() + " is " + describe(found.parts());
  }

  public CandidateProcesses candidate() {
    if (candidate == null) {
      throw new IllegalStateException("the preconditions have not been checked");
    }
    return candidate;
  }

  /** Scans the process table. That is slow on a busy host, so call it before timing the fault. */
  public List<ProcessEntry> list() {
    return candidate().parts().all();
  }

  /** Describes the processes for the plan. */
  public static String describe(CandidateProcesses.Parts parts) {
    return "process "
        + parts.main().pid()
        + (isAgent(parts.main()) ? " (an agent, not the application, which keeps running)" : "")
        + listIds(parts.helpers(), ", its children ")
        + listIds(parts.work(), ", their work ");
  }

  /** Only {@code run} and {@code agent} campaign, and a command precedes its arguments. */
  private static boolean isAgent(ProcessEntry main) {
    return main.commandLine()
        .matches(".*?(incumbent\\.cli\\.Main|incumbent\\.jar)(?: (?!run )\\S+)* agent( .*)?");
  }

  private static String listIds(List<ProcessEntry> entries, String prefix) {
    return entries.isEmpty() ? "" : prefix + ProcessStopper.ids(entries);
  }
}
