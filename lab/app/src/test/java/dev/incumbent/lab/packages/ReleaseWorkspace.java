package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A publisher's directory. It has a copy of the sources in {@code checkout}, with the uncommitted
 * changes committed, and a throwaway key whose passphrase is in the file {@code passphrase}.
 */
final class ReleaseWorkspace {
  static final String KEY = "throwaway@example.invalid";
  static final String PASSPHRASE = "planted $ecret";

  record Result(int exitCode, String output) {}

  private final Path directory;

  ReleaseWorkspace(Path directory) throws Exception {
    this.directory = directory;
    Files.writeString(file("passphrase"), PASSPHRASE + "\n");
    run(
        """
        mkdir -m 700 checkout tmp gnupg
        tar -c -C "$ROOT" --exclude=target --exclude=.git --exclude=node_modules . | tar -x -C checkout
        git -C checkout init -q
        git -C checkout add .
        git -C checkout -c user.name=Test -c user.email=$KEY commit -qm Sources
        gpg --batch --pinentry-mode loopback --passphrase-file passphrase --quick-gen-key $KEY ed25519 sign 1d
        gpgconf --reload gpg-agent
        """);
  }

  Path file(String path) {
    return directory.resolve(path);
  }

  /** Returns the first value of an element in the root POM. */
  String property(String name) throws IOException {
    return Files.readString(file("checkout/pom.xml")).split("</?" + name + ">")[1];
  }

  Process start(String script, Path log) throws IOException {
    // From a file, because the JVM's character set for arguments may be ASCII.
    Path file = Files.writeString(Files.createTempFile(directory, "script", ".sh"), script);
    ProcessBuilder builder = new ProcessBuilder("sh", "-e", file.toString());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("GIT_"));
    environment.put("ROOT", Network.ROOT.toString());
    environment.put("KEY", KEY);
    environment.put("GNUPGHOME", file("gnupg").toString());
    environment.put("TMPDIR", file("tmp").toString());
    environment.put("GIT_CONFIG_GLOBAL", "/dev/null");
    environment.put("LC_ALL", "C");
    environment.put("PYTHON", ServerProgram.PYTHON.path().toString());
    environment.put("PATH", ServerProgram.NODE.path().getParent() + ":" + System.getenv("PATH"));
    return builder
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  Result attempt(String script) throws Exception {
    Path log = Files.createTempFile(directory, "output", ".log");
    Process process = start(script, log);
    try {
      assertThat(process.waitFor(30, TimeUnit.MINUTES)).as("%s ended", script).isTrue();
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
    return new Result(process.exitValue(), Files.readString(log));
  }

  /** Runs a script that must succeed, and returns what it printed. */
  String run(String script) throws Exception {
    Result result = attempt(script);
    assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
    return result.output();
  }

  /** Lists the directories that {@code bin/release} creates for its own use. */
  String leftovers() throws Exception {
    return run("find . tmp -maxdepth 1 -type d -name '*release.*'");
  }

  void stopAgent() throws Exception {
    run("gpgconf --kill gpg-agent");
  }
}
