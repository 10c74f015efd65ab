package dev.incumbent.coordinators.run;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.ProcessSignals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One {@code incumbent run} of a job that writes to the {@link JobLog}, on a wire of its own. */
record Replica(String name, Process process, Path log, TcpProxy wire) implements AutoCloseable {
  private static final String JOB =
      "while :; do echo $INCUMBENT_TOKEN $INCUMBENT_CANDIDATE >>jobs; sleep 0.05; done";

  static Replica start(JobLog jobs, String name, StoreServer server) throws IOException {
    return start(RunnableJar.JAR, jobs, name, server);
  }

  static Replica start(Path jar, JobLog jobs, String name, StoreServer server, String... options)
      throws IOException {
    TcpProxy wire = new TcpProxy(server.port());
    String run = "run nightly --ttl 6s --grace 500ms --as " + name + " --coordinator";
    List<String> command = new ArrayList<>(List.of(run.split(" ", -1)));
    command.add(server.url(wire.port()));
    command.addAll(List.of(options));
    command.addAll(List.of("--", "sh", "-c", JOB));
    Path log = jobs.folder().resolve(name + ".log");
    Process process =
        new ProcessBuilder(RunnableJar.line(jar, List.of(), command))
            .directory(jobs.folder().toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    return new Replica(name, process, log, wire);
  }

  void awaitSaid(String words) {
    JobLog.await(() -> said().contains(words), () -> "says '" + words + "'; said: " + said());
  }

  /** All that it has printed. */
  String said() {
    return JobLog.read(log);
  }

  void signal(String signal) {
    ProcessSignals.send(signal, process.pid());
  }

  /** Kills it; its watchdog process ends the job with it. */
  @Override
  public void close() {
    ProcessSignals.killAndAwaitDescendants(process);
    wire.close();
  }
}
