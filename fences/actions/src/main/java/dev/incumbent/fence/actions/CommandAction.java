package dev.incumbent.fence.actions;

import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs a command that fences the predecessor. Exit code 0 means that it is fenced; any other result
 * means that it may not be.
 *
 * <p>The command receives its target in environment variables: {@code INCUMBENT_FENCE_ELECTION},
 * {@code _CLUSTER}, {@code _TOKEN}, {@code _GRANT}, {@code _SESSION}, {@code _CANDIDATE} and {@code
 * _INCARNATION}; the incarnation's {@code _HOST}, {@code _PID}, {@code _STARTMILLIS} and {@code
 * _PODUID} (empty if unknown); and {@code _SUCCESSORTOKEN}, the token of the new leadership.
 * Identify the target by its incarnation, because another process may have taken over the candidate
 * name.
 *
 * <p>The command's standard input is empty. If it fails, the last line of its output is included in
 * the reason for the failed promotion. At the timeout, the command and its children are killed with
 * SIGKILL.
 *
 * <p>Not guaranteed: that the command actually fences anything.
 *
 * <p>Threads: thread-safe.
 */
public final class CommandAction implements FencingAction {
  private static final String PREFIX = "INCUMBENT_FENCE_";
  private static final long LAST_OUTPUT_MILLIS = 200;

  private final List<String> command;

  private CommandAction(List<String> command) {
    this.command = List.copyOf(command);
  }

  /** Creates an action that runs a program directly, without a shell. */
  public static CommandAction of(String program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments));
    return new CommandAction(command);
  }

  @Override
  public String name() {
    return "command " + command.getFirst();
  }

  @Override
  public void fence(FencingTarget target) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    for (Map.Entry<String, String> field : TargetFields.of(target).entrySet()) {
      builder.environment().put(PREFIX + field.getKey().toUpperCase(Locale.ROOT), field.getValue());
    }
    Process process = builder.start();
    process.getOutputStream().close();
    try {
      LastLine output = LastLine.of(process.getInputStream(), command.getFirst());
      long left = target.remaining().get().toNanos();
      if (!process.waitFor(left, TimeUnit.NANOSECONDS)) {
        throw new IOException("it did not exit within " + left / 1_000_000 + " ms");
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            "exit code " + process.exitValue() + output.within(LAST_OUTPUT_MILLIS));
      }
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
