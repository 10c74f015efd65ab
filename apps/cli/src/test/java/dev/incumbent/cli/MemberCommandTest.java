package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code member}, {@code server --join} and {@code status}, with each node a process. */
@Tag("members")
@Timeout(300)
class MemberCommandTest {
  @TempDir Path directory;

  private final List<Integer> ports = Ports.free(4);

  @Test
  void addsListsAndRemovesANode() throws Exception {
    String uri = "incumbent://" + address(0);
    try (CommandProcesses commands = new CommandProcesses(directory, uri)) {
      CommandProcesses.Running first = server(commands, 0, "--bootstrap");
      CommandProcesses.Running second = server(commands, 1, "--join");
      assertThat(first.line()).startsWith("ready ");
      Await.until("it waits", () -> commands.said(second).contains("waiting to join"));
      assertThat(CommandLineRun.at(uri, "status").out())
          .contains("1 member, 0 more may fail, format level 1");

      assertThat(CommandLineRun.at(uri, "member", "add", address(1)).exitCode()).isEqualTo(2);
      CommandLineRun added =
          CommandLineRun.at(uri, "member", "add", address(1), "--json", "--force");

      assertThat(added.exitCode()).as(added.err()).isZero();
      JsonObject list = JsonParser.parseString(added.out()).getAsJsonObject();
      assertThat(list.getAsJsonArray("members"))
          .hasSize(2)
          .allMatch(it -> it.getAsJsonObject().get("health").getAsString().equals("up"));
      assertThat(added.err())
          .contains("2 members tolerate no more failures than 1", "second cluster");
      assertThat(second.line()).startsWith("ready " + address(1));
      assertThat(CommandLineRun.at(uri, "status", "--json").out())
          .contains("\"failuresTolerated\":0", "\"formatLevel\":2", "\"version\":\"");
      assertThat(commands.said(first)).containsOnlyOnce("forced=\"true\" outcome=\"done\"");

      CommandLineRun moved = CommandLineRun.at(uri, "member", "move-leader", address(1));
      assertThat(moved.out()).as(moved.err()).contains(address(1) + "  leader    up");
      assertThat(commands.said(first)).containsOnlyOnce("audit action=member-move-leader");

      assertThat(CommandLineRun.at(uri, "member", "remove", address(0)).out())
          .startsWith(address(0) + " was removed");

      assertThat(commands.ended(first).exitCode()).isZero();
      String rest = "incumbent://" + address(1);
      assertThat(CommandLineRun.at(rest, "member", "list").out())
          .contains(address(1) + "  leader    up")
          .doesNotContain(address(0));
      CommandProcesses.assertFailed(
          CommandLineRun.at(rest, "--json", "member", "remove", address(0)), 1, "not-found");
      CommandProcesses.assertFailed(
          CommandLineRun.at(rest, "--json", "member", "remove", address(1)), 2, "rejected");
      CommandProcesses.assertFailed(
          CommandLineRun.at(rest, "--json", "member", "add", address(0)), 3, "unavailable");
    }
  }

  @Test
  void badInputAndAnAbsentClusterHaveTheUsualExitCodes() {
    String uri = "incumbent://" + address(0);
    CommandProcesses.assertFailed(
        CommandLineRun.at(uri, "--json", "member", "add", "no port"), 2, "rejected");
    CommandProcesses.assertFailed(
        CommandLineRun.at(uri, "--json", "--timeout", "300ms", "member", "list"), 3, "unavailable");
    CommandLineRun store =
        CommandLineRun.at("jdbc:postgresql://127.0.0.1/db?password=hush", "member", "list");
    assertThat(store.exitCode()).isEqualTo(2);
    assertThat(store.err()).contains("expected an incumbent:// URI").doesNotContain("hush");
  }

  private CommandProcesses.Running server(CommandProcesses commands, int node, String mode) {
    return commands.start(
        List.of(),
        "server",
        "--listen=" + address(node),
        "--raft-port=" + ports.get(2 + node),
        "--data=" + directory.resolve("data" + node),
        mode);
  }

  private String address(int node) {
    return "127.0.0.1:" + ports.get(node);
  }
}
