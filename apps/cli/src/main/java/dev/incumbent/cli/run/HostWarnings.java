package dev.incumbent.cli.run;

import dev.incumbent.internal.DefaultZone;
import dev.incumbent.periodic.JobSchedule;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Problems of this host that do not prevent {@code run} from starting, but show only later. */
public final class HostWarnings {
  private HostWarnings() {}

  /** Returns one line for each problem. */
  public static List<String> find(RunConfig config, Map<String, String> environment) {
    List<String> warnings = new ArrayList<>();
    if (ProcessHandle.current().pid() == 1) {
      warnings.add(
          "'run' is process 1, so the command's orphaned processes remain as zombies. Start it under"
              + " an init process, such as tini or 'docker run --init'");
    }
    String program = config.command().getFirst();
    if (config.repetition().schedule().flatMap(JobSchedule::cron).isPresent()
        && !isExecutable(program, environment.getOrDefault("PATH", "/bin:/usr/bin"))) {
      warnings.add(
          "'%s' was not found or is not executable, so its runs on this host will fail. Install it, or correct the command or the PATH"
              .formatted(program));
    }
    // With --cron, the expression reports this among its own problems.
    config
        .repetition()
        .schedule()
        .filter(it -> it.cron().isEmpty())
        .flatMap(JobSchedule::anchor)
        .flatMap(it -> DefaultZone.ofHost().findProblem(it.zone()))
        .ifPresent(warnings::add);
    return warnings;
  }

  /** Searches as {@code execvp} does. */
  private static boolean isExecutable(String program, String path) {
    Stream<File> candidates =
        program.contains("/")
            ? Stream.of(new File(program))
            : Stream.of(path.split(":", -1)).map(it -> new File(it.isEmpty() ? "." : it, program));
    return candidates.anyMatch(it -> it.isFile() && it.canExecute());
  }
}
