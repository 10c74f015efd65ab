package dev.incumbent.testing;

import dev.incumbent.hosts.ProcessFile;
import dev.incumbent.hosts.Shell;
import java.util.List;

/** Signals a process, and waits for the effect, which {@code kill} does not. */
public final class ProcessSignals {
  private ProcessSignals() {}

  /** Sends a signal by name. After {@code STOP}, no thread of the process runs. */
  public static void send(String signal, long pid) {
    // The shell's built-in command, because not every machine has the program.
    Shell.run("/bin/sh", "-c", "kill -" + signal + " " + pid);
    if (signal.equals("STOP")) {
      ProcessFile.awaitStopped(pid);
    }
  }

  /**
   * Kills {@code incumbent run}, and waits until its watchdog has ended the command, which could
   * otherwise write to a directory while JUnit deletes it.
   */
  public static void killAndAwaitDescendants(Process process) {
    if (process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      for (ProcessHandle it : descendants) {
        Await.until(
            "process " + it.pid() + " exits",
            () -> !it.isAlive() || ProcessFile.state(it.pid()).equals("Z"));
      }
    }
  }
}
