package dev.incumbent.cli.command;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.ProcessText;
import dev.incumbent.cli.Version;
import dev.incumbent.cli.run.Signals;
import dev.incumbent.cli.server.MemberCommand;
import dev.incumbent.election.ElectionView;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.gameday.config.AbortCause;
import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.gameday.config.GameDayRunner;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.PeriodicRun.Result;
import java.util.Map;
import java.util.function.Consumer;

/** Gives a game day this process's version, signals and locale, and the cluster's members. */
record CommandLineGameDayRunner(GlobalOptions options) implements GameDayRunner {
  @Override
  public boolean hasWorkFailed(ElectionView.Past past) {
    return JobRecord.runOf(past)
        .filter(run -> run.result() == Result.FAILED || run.result() == Result.TIMED_OUT)
        .isPresent();
  }

  @Override
  public String mask(String text) {
    return options.output().redact(text);
  }

  @Override
  public String version() {
    return new Version().getVersion()[0];
  }

  @Override
  public void onSignal(Consumer<AbortCause> abort) {
    Signals.install(signal ->
        abort.accept(
            switch (signal) {
              case HUP -> AbortCause.SIGHUP;
              case INT -> AbortCause.SIGINT;
              case TERM -> AbortCause.SIGTERM;
            }));
  }

  @Override
  public ProcessBuilder forUserCommand(ProcessBuilder builder) {
    return ProcessText.inCallerEnvironment(builder);
  }

  @Override
  public Map<String, String> raftAddresses() {
    try {
      return MemberCommand.raftAddresses(options);
    } catch (IncumbentException e) {
      throw new GameDayRefusedException("cannot list the Raft addresses: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new GameDayRefusedException("interrupted while listing the Raft addresses");
    }
  }
}
