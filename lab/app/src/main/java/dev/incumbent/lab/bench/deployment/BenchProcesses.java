package dev.incumbent.lab.bench.deployment;

import java.util.ArrayList;
import java.util.List;

/** How many processes each compared system has, and their JVM options. */
public final class BenchProcesses {
  public static final int SERVERS = 3;
  public static final int CANDIDATES = 3;
  public static final List<String> SERVER_JVM_OPTIONS = List.of("-Xmx512m");

  /**
   * Nodes warm up their leader code only on an idle machine, which this one is once all have
   * started.
   */
  static final String QUIET = "-Dincumbent.quiet=true";

  /** From this number of processors, the launcher leaves a server's heap and compilers alone. */
  static final int PROCESSORS_FOR_DEFAULTS = 3;

  /** The option that {@code bin/java.sh} gives every server. */
  static final String TRIM = "-XX:TrimNativeHeapInterval=5000";

  /** The options that {@code bin/java.sh} gives a server on fewer processors. */
  static final List<String> FEW_PROCESSORS =
      List.of(
          TRIM,
          "-Xmn32m",
          "-XX:Tier0InvokeNotifyFreqLog=3",
          "-XX:Tier3InvocationThreshold=20",
          "-XX:Tier3MinInvocationThreshold=10",
          "-XX:Tier3CompileThreshold=200",
          "-XX:Tier3BackEdgeThreshold=6000",
          "-XX:MaxInlineLevel=4",
          "-XX:FreqInlineSize=50",
          "-XX:InlineSmallCode=500",
          "-XX:LoopOptsCount=5");

  public static final List<String> CANDIDATE_JVM_OPTIONS = List.of("-Xmx256m");

  /** For processes that hold thousands of elections or sessions. */
  public static final List<String> WORKER_JVM_OPTIONS = List.of("-Xmx1g");

  private BenchProcesses() {}

  /** Adds the options with which the launcher starts a server on this machine. */
  public static List<String> serverJvmOptions(List<String> jvmOptions) {
    List<String> options = new ArrayList<>(jvmOptions);
    options.add(QUIET);
    options.addAll(launcherOptions());
    return options;
  }

  static List<String> launcherOptions() {
    return Runtime.getRuntime().availableProcessors() < PROCESSORS_FOR_DEFAULTS
        ? FEW_PROCESSORS
        : List.of(TRIM);
  }
}
