package dev.incumbent.cli.supervisor;

import dev.incumbent.cli.Halt;
import dev.incumbent.cli.ProcessText;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Runs a command once, and only until a deadline that the caller can extend.
 *
 * <p>Guarantees (S-5, S-7): the command's process group receives SIGTERM one grace period before
 * the deadline and SIGKILL shortly before the deadline, even if this process is paused, dead or
 * stuck. The group is also stopped if the wall clock runs ahead of the monotonic clock by more than
 * the margin between two renewals. If this process dies, SIGTERM is sent immediately, and SIGKILL
 * after the grace period or before the deadline, whichever comes first. {@link #ended} completes
 * after the whole group has exited, or reports that it has not. A stop cannot be cancelled.
 * Processes that remain after the command has ended by itself are stopped after the linger time, or
 * earlier by any of these rules or by a signal. The groups that its descendants create, as {@code
 * timeout} does, count as part of the group. So do the sessions of {@code su}, {@code runuser} and
 * {@code sudo}.
 *
 * <p>If supervision fails and this process cannot take over, it {@linkplain Halt halts}, which
 * makes the watchdog stop the group.
 *
 * <p>Not guaranteed: anything about a process that has called {@code setsid}; the deadline, if the
 * watchdog and this process are both paused or dead; the exit of a process that survives SIGKILL
 * (another user's, or one in uninterruptible sleep).
 *
 * <p>Thread-safe. Only {@link #start} and {@link #close} block, for a bounded time. Callbacks of
 * the futures never run on the supervising thread. Callers share the futures and must not complete
 * them: a copy for each call would stay on the heap until the command ends.
 *
 * <p>Deadlines are in nanoseconds on {@link SupervisorConfig#nanoClock}.
 *
 * <p>A standard stream that the caller has closed is {@code /dev/null} for the command. Signals
 * that Java uses, such as PIPE and QUIT, are not ignored even if the caller ignores them, and no
 * signal is blocked. The direct child of {@code su} or {@code sudo} is always stopped, even in
 * {@code sudo setsid job}, and can get SIGTERM from its parent too.
 */
public final class Supervisor implements AutoCloseable {
  private final SupervisorLoop loop;
  private final WatchdogProcess watchdog;
  private final WatchdogCommands commands;
  private final SupervisorConfig config;
  private final OptionalLong commandPid;

  private Supervisor(
      SupervisorLoop loop,
      WatchdogProcess watchdog,
      WatchdogCommands commands,
      SupervisorConfig config,
      OptionalLong commandPid) {
    this.loop = loop;
    this.watchdog = watchdog;
    this.commands = commands;
    this.config = config;
    this.commandPid = commandPid;
  }

  /**
   * Checks that commands can be supervised on this machine. Takes about 20 ms.
   *
   * @throws SupervisorUnavailableException if not, with the reason
   */
  public static void requireAvailable() throws SupervisorUnavailableException {
    Perl.find().requireUsable();
    WatchdogProcess.requireTempDirectory();
  }

  /**
   * Starts the command. Returns once it has a process id, or is known not to start.
   *
   * @param deadlineNanos supplies the leadership's current deadline; called after the watchdog has
   *     started, which can be slow on a busy machine
   * @param since a reading taken no later than when the renewal that set the deadline was sent; the
   *     command is not started if the wall clock has since run ahead by more than the margin
   * @throws IOException if the watchdog cannot be started; the command has not run
   */
  public static Supervisor start(
      SupervisorConfig config, LongSupplier deadlineNanos, TimeReading since) throws IOException {
    return start(Perl.find(), config, deadlineNanos, since);
  }

  static Supervisor start(Perl perl, SupervisorConfig config, long deadlineNanos, TimeReading since)
      throws IOException {
    return start(perl, config, () -> deadlineNanos, since);
  }

  private static Supervisor start(
      Perl perl, SupervisorConfig config, LongSupplier deadlineNanos, TimeReading since)
      throws IOException {
    WatchdogProcess watchdog = WatchdogProcess.launch(perl, config.nanoClock());
    try {
      return begin(perl, watchdog, config, deadlineNanos, since);
    } catch (IOException | RuntimeException | Error e) {
      // The command was not started, or the process would have halted.
      watchdog.process().destroyForcibly();
      throw e;
    }
  }

  static Supervisor begin(
      Perl perl,
      WatchdogProcess watchdog,
      SupervisorConfig config,
      LongSupplier deadlineNanos,
      TimeReading since)
      throws IOException {
    WatchdogCommands commands =
        new WatchdogCommands(watchdog.clock(), config.grace(), deadlineNanos.getAsLong());
    SupervisorLoop loop = new SupervisorLoop(perl, watchdog, commands, config);
    // Checked after the watchdog starts monitoring the wall clock, so that no jump is missed.
    if (since.wallGainNanos(config.nanoClock()) > config.wallMargin().toNanos()) {
      loop.refuse(StopCause.WALL_CLOCK);
      return new Supervisor(loop, watchdog, commands, config, OptionalLong.empty());
    }
    List<String> lines = startLines(config, commands);
    try {
      watchdog.channel().send(lines);
      // Until this thread runs, the watchdog enforces the first deadline by itself.
      Daemon.start("incumbent-supervisor-" + watchdog.process().pid(), loop);
      return new Supervisor(loop, watchdog, commands, config, awaitFork(loop));
    } catch (RuntimeException | Error e) {
      Halt.unsupervised(e);
      throw e;
    }
  }

  /**
   * Moves the deadline forward; does nothing if it is frozen or would move by less than 1 ms. Cheap
   * enough to be called with each reading of the deadline.
   */
  public void extend(long deadlineNanos) {
    if (commands.extend(deadlineNanos)) {
      watchdog.channel().wakeUp();
    }
  }

  /** Freezes the deadline permanently: {@link #extend} has no further effect. */
  public void freeze() {
    if (commands.freeze()) {
      watchdog.channel().wakeUp();
    }
  }

  /**
   * Sends SIGTERM now, and SIGKILL after the grace period or before the deadline, whichever comes
   * first.
   */
  public void stop() {
    if (commands.stop()) {
      watchdog.channel().wakeUp();
    }
  }

  /** Sends a signal to the command's process group. */
  public void forward(ForwardedSignal signal) {
    commands.forward(signal);
    watchdog.channel().wakeUp();
  }

  /**
   * Completes when the group is being stopped. Never completes if it exits without being stopped.
   */
  public CompletableFuture<StopCause> stopping() {
    return loop.stopping;
  }

  /** Whether the command has ended by itself while other processes of its group were running. */
  public boolean hasLingered() {
    return loop.lingered;
  }

  /** Up to 16 processes that are known to have left the group and outlived a stopped command. */
  public List<Long> detached() {
    return loop.detached;
  }

  /** Completes once, normally, when the command has ended. */
  public CompletableFuture<CommandEnd> ended() {
    return loop.ended;
  }

  /** The watchdog's process id. */
  public long watchdogPid() {
    return watchdog.process().pid();
  }

  /** The command's process id, which is its group's id too; empty if it was not started. */
  public OptionalLong commandPid() {
    return commandPid;
  }

  /** Stops the command and waits for it to end, for a bounded time past the deadline. */
  @Override
  public void close() {
    stop();
    long leftNanos = commands.deadlineNanos() - config.nanoClock().getAsLong();
    long boundNanos = Math.max(0, leftNanos) + SupervisorLoop.END_BOUND.multipliedBy(2).toNanos();
    try {
      var _ = ended().get(boundNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      // The watchdog still kills the command by its deadline.
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("the end of the command was not reported", e);
    }
  }

  /**
   * Waits without a timeout, because a command could otherwise start after its caller gave up. The
   * loop completes the future by the deadline, and kills anything that has started by then.
   */
  private static OptionalLong awaitFork(SupervisorLoop loop) {
    return loop.forked
        .join()
        .map(known -> OptionalLong.of(known.id()))
        .orElseGet(OptionalLong::empty);
  }

  private static List<String> startLines(SupervisorConfig config, WatchdogCommands commands) {
    HexFormat hex = HexFormat.of();
    List<String> lines = new ArrayList<>();
    for (String argument : config.command()) {
      lines.add("arg " + hex.formatHex(ProcessText.bytes(argument)));
    }
    Map<String, String> environment = new HashMap<>(ProcessText.environment());
    environment.putAll(config.environment());
    environment.forEach(
        (name, value) -> lines.add("env " + hex.formatHex(ProcessText.bytes(name + "=" + value))));
    lines.add(
        String.join(
            " ",
            "start",
            commands.times(),
            Long.toString(config.grace().toNanos()),
            Long.toString(config.wallMargin().toNanos()),
            Long.toString(config.linger().toNanos())));
    return lines;
  }
}
