package dev.incumbent.lab.database;

import dev.incumbent.hosts.Shell;
import dev.incumbent.lab.servers.PostgresCommands;
import java.util.ArrayList;
import java.util.List;

/** Keeps a running process from starting threads, with the kernel's {@code RLIMIT_NPROC}. */
final class ThreadLimit {
  /**
   * Starts a command. Root is exempt from the limit, so it becomes a user who can read all files.
   */
  static final List<String> AS_LIMITED_USER =
      PostgresCommands.isRoot()
          ? List.of(
              "setpriv",
              "--reuid=65534",
              "--regid=65534",
              "--clear-groups",
              "--inh-caps=+dac_override",
              "--ambient-caps=+dac_override")
          : List.of();

  private ThreadLimit() {}

  /** Returns the action that restores the earlier limit. */
  static Runnable impose(long pid) {
    String earlier = prlimit(pid, "--nproc", "--noheadings", "--raw", "--output=SOFT").strip();
    prlimit(pid, "--nproc=1:");
    return () -> prlimit(pid, "--nproc=" + earlier + ":");
  }

  private static String prlimit(long pid, String... options) {
    List<String> command = new ArrayList<>(AS_LIMITED_USER);
    command.addAll(List.of("prlimit", "--pid=" + pid));
    command.addAll(List.of(options));
    return Shell.run(command.toArray(String[]::new));
  }
}
