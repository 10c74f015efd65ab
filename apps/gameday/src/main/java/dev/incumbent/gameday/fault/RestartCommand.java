package dev.incumbent.gameday.fault;

import dev.incumbent.gameday.config.GameDayRunner;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;

/** The user's command that restarts a crashed process. */
public final class RestartCommand {
  private RestartCommand() {}

  /** Starts the command without waiting, because it may itself be the restarted process. */
  public static void start(GameDayRunner runner, String command, String node) {
    ProcessBuilder builder =
        runner
            .forUserCommand(new ProcessBuilder(List.of("/bin/sh", "-c", command)))
            .redirectInput(Redirect.from(new File("/dev/null")))
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    builder.environment().put("INCUMBENT_GAMEDAY_NODE", node);
    try {
      Process unused = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start /bin/sh to run the restart command", e);
    }
  }
}
