package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A tool that only some kinds of fault require. If it is missing, only those kinds are skipped. */
public enum LabRequirement {
  /** Needed to compile the preload libraries. */
  COMPILER("gcc", "gcc libc6-dev", "command -v gcc && echo '#include <dlfcn.h>' | gcc -E -"),

  /** Needed to compile the program that delays packets. */
  PACKET_QUEUE(
      "libnetfilter_queue",
      "gcc libc6-dev libnetfilter-queue-dev",
      "echo '#include <libnetfilter_queue/libnetfilter_queue.h>' | gcc -E -"),

  /** Needed to change the rate of clocks. */
  FAKETIME("libfaketime", "libfaketime", "ls /usr/lib/*/faketime/libfaketimeMT.so.1");

  private final String displayName;
  private final String packages;
  private final String probe;

  LabRequirement(String displayName, String packages, String probe) {
    this.displayName = displayName;
    this.packages = packages;
    this.probe = probe;
  }

  /** Returns what is missing and how to install it; empty if the requirement is met. */
  public Optional<String> missing() {
    return Shell.ask(List.of("sh", "-c", probe)).ok()
        ? Optional.empty()
        : Optional.of(displayName + " is missing; on Debian: apt-get install " + packages);
  }

  /** Returns the path of the {@link #FAKETIME} library. */
  public static Path faketime() {
    return Path.of(Shell.run("sh", "-c", FAKETIME.probe));
  }
}
