package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.ProcessSignals;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;

/** A fenced candidate with fast failover in its own JVM. Closing it sends SIGKILL. */
record CrashProcess(Process process, Path log) implements AutoCloseable {
  /** What the processes of one election share. */
  record Group(
      Path directory,
      String coordinator,
      String database,
      String election,
      boolean survivesOutages) {
    /** Only this version's jar detects crashes. */
    CrashProcess start(Path jar, String name) throws Exception {
      return start(jar, name, jar.equals(RunnableJar.JAR));
    }

    CrashProcess start(Path jar, String name, boolean detectsCrashes) throws Exception {
      var driver = com.mysql.cj.jdbc.Driver.class.getProtectionDomain().getCodeSource();
      Path log = Files.createTempFile(directory, name, ".log");
      return new CrashProcess(
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "-cp",
                  jar
                      + File.pathSeparator
                      + Path.of("target", "test-classes")
                      + File.pathSeparator
                      + Path.of(driver.getLocation().toURI()),
                  CrashProgram.class.getName(),
                  coordinator,
                  database,
                  election,
                  name,
                  Boolean.toString(detectsCrashes),
                  Boolean.toString(survivesOutages))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start(),
          log);
    }

    void assertKillIsDetected() throws Exception {
      try (CrashProcess leader = start(RunnableJar.JAR, "leader")) {
        leader.await("leads after []");
        try (CrashProcess standby = start(RunnableJar.JAR, "standby")) {
          standby.await("is probing");
          leader.signal("KILL");
          assertThat(standby.await("leads after"))
              .contains("[CRASHED]")
              .doesNotContain("Fast failover is");
        }
      }
    }
  }

  /** Returns its output once that contains the text. */
  String await(String text) {
    Await.until(
        () -> text + " in " + JobLog.read(log),
        () -> JobLog.read(log).contains(text) || !process.isAlive());
    String output = JobLog.read(log);
    assertThat(output).contains(text);
    return output;
  }

  void signal(String signal) {
    ProcessSignals.send(signal, process.pid());
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
