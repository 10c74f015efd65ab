package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Lab;
import dev.incumbent.hosts.LabUnavailableException;
import dev.incumbent.hosts.Shell;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Assumptions;

/**
 * {@code dev --hosts} as a process. Where no namespaces can be made, the test that starts it is
 * skipped, or fails if {@code CI} is set.
 */
public final class DevOnHosts {

  private final ChildProcess process;
  private final JsonObject said;

  private DevOnHosts(ChildProcess process, JsonObject said) {
    this.process = process;
    this.said = said;
  }

  /** Starts it with that folder for temporary files, and waits until its cluster serves. */
  public static DevOnHosts start(ChildProcesses children, Path temporary)
      throws InterruptedException {
    requireLab();
    List<String> lines = new CopyOnWriteArrayList<>();
    ChildProcess process =
        children.java(
            "dev",
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-Dincumbent.archive=" + ClassArchive.option(),
                "-Djava.io.tmpdir=" + temporary),
            List.of("dev.incumbent.cli.Main", "dev", "--hosts", "--json"),
            lines::add);
    Await.until(
        () -> "dev prints its cluster: " + children.lastWords("dev"),
        () -> !lines.isEmpty() || !process.isAlive());
    assertThat(lines).as(() -> "dev has exited: " + children.lastWords("dev")).isNotEmpty();
    return new DevOnHosts(process, JsonParser.parseString(lines.getFirst()).getAsJsonObject());
  }

  public static void requireLab() {
    try {
      Lab.requirePossible();
    } catch (LabUnavailableException e) {
      assertThat(System.getenv("CI"))
          .as("CI is set, and there is NO LAB: %s", e.getMessage())
          .isNull();
      System.err.println("SKIPPED, no cluster on hosts of its own: NO LAB: " + e.getMessage());
      Assumptions.abort(e.getMessage());
    }
  }

  public ChildProcess process() {
    return process;
  }

  public String uri() {
    return said.get("coordinator").getAsString();
  }

  /** The process ids of the nodes. */
  public List<Long> nodes() {
    return StreamSupport.stream(said.getAsJsonArray("nodes").spliterator(), false)
        .map(JsonElement::getAsJsonObject)
        .map(node -> node.get("pid").getAsLong())
        .toList();
  }

  /** What carries its process id in its name: its namespaces, its interfaces. */
  public List<String> networkParts() {
    String id = Long.toString(process.pid(), 36);
    List<String> found = new ArrayList<>();
    Shell.run("ip", "netns", "list")
        .lines()
        .filter(l -> l.startsWith("inc-" + id))
        .forEach(found::add);
    Shell.run("ip", "-o", "link").lines().filter(l -> l.contains(" inc" + id)).forEach(found::add);
    return found;
  }

  /** The rules of game days in its namespaces. */
  public String filters() {
    StringBuilder rules = new StringBuilder();
    for (long node : nodes()) {
      String of = Long.toString(node);
      rules.append(Shell.ask(List.of("nsenter", "-t", of, "-n", "iptables", "-w", "-S")).text());
    }
    return rules.toString();
  }
}
