package dev.incumbent.cli.command;

import dev.incumbent.cli.ProcessText;
import dev.incumbent.cli.Version;
import dev.incumbent.cli.run.Signals;
import dev.incumbent.election.ElectionView;
import dev.incumbent.gameday.config.AbortCause;
import dev.incumbent.gameday.config.GameDayRunner;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.PeriodicRun.Result;
import java.util.function.Consumer;

/** Gives a game day this process's version, signals and locale. */
final class CommandLineGameDayRunner implements GameDayRunner {
  private final Output output;

  CommandLineGameDayRunner(Output output) {
    this.output = output;
  }

  @Override
  public boolean hasWorkFailed(ElectionView.Past past) {
    return JobRecord.runOf(past)
        .filter(run -> run.result() == Result.FAILED || run.result() == Result.TIMED_OUT)
        .isPresent();
  }

  @Override
  public String mask(String text) {
    return output.redact(text);
  }

  @Override
  public String version() {
    return new Version().getVersion()[0];
  }

  @Override
  public void onSignal(Consumer<AbortCause> abort) {
    Signals.install(
        signal ->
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
}
