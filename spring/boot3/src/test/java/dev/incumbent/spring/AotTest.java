package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** Does what {@code mvn spring-boot:process-aot} does, and runs the result on the JVM. */
@Tag("spring")
class AotTest {
  private static final String TENANTS = "--incumbent.shards.tenants.count=";

  @TempDir Path directory;

  @Test
  void aProcessedApplicationRunsItsJobsAndShards() throws Exception {
    String main = AotApplication.class.getName();
    String sources = directory.resolve("sources").toString();
    String out = directory.resolve("classes").toString();
    String processor = SpringApplicationAotProcessor.class.getName();
    assertThat(java(processor, main, sources, out, out, "group", "artifact", TENANTS + 1))
        .endsWith("exit 0");
    try (Stream<Path> files = Files.list(Path.of(out, "META-INF/native-image/group/artifact"))) {
      assertThat(files).anySatisfy(it -> assertThat(it).content().contains("AotApplication$Order"));
    }
    List<String> javac = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", out));
    try (Stream<Path> files = Files.walk(Path.of(sources))) {
      files.map(Path::toString).filter(it -> it.endsWith(".java")).forEach(javac::add);
    }
    assertThat(run("javac", javac)).endsWith("exit 0");

    assertThat(java("-Dspring.aot.enabled=true", main, TENANTS + 2))
        .contains("AOT-processed", "ran shard 0", "ran shard 1", "ran leader", "ran job")
        .contains("stopped feed", "ran orders/lock/", "opened shard 1", "closed shard 1")
        .endsWith("exit 0");
    assertThat(java("-Dspring.aot.enabled=true", main, TENANTS + 2, "--incumbent.shards.x.count=1"))
        .contains("Set incumbent.shards.x.count in the build");
  }

  private String java(String... arguments) throws Exception {
    return run(
        "java", Stream.concat(Stream.of("-XX:TieredStopAtLevel=1"), Stream.of(arguments)).toList());
  }

  private String run(String tool, List<String> arguments) throws Exception {
    List<String> command = new ArrayList<>(arguments);
    command.add(0, Path.of(System.getProperty("java.home"), "bin", tool).toString());
    Path log = directory.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder
        .environment()
        .put(
            "CLASSPATH",
            directory.resolve("classes")
                + File.pathSeparator
                + System.getProperty("java.class.path"));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
      return Files.readString(log) + "exit " + process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }
}
