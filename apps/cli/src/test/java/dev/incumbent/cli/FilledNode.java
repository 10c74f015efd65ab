package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.FencedStore;
import dev.incumbent.hosts.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A single node with the heap of the shipped pod, and a store filled with values of 64 KiB. */
final class FilledNode implements AutoCloseable {
  private static final int VALUES_PER_MIB = 16;

  final CommandProcesses commands;
  final String uri;
  final Path data;

  private final List<Integer> ports = Ports.free(2);
  private CommandProcesses.Running node;

  FilledNode(Path directory) {
    uri = "incumbent://127.0.0.1:" + ports.getFirst();
    data = directory.resolve("data");
    commands = new CommandProcesses(directory, uri);
  }

  void start(int mebibytes) throws Exception {
    node =
        commands.start(
            List.of("-Xmx614m"),
            "server",
            "--json",
            "--bootstrap",
            "--listen=127.0.0.1:" + ports.get(0),
            "--raft-port=" + ports.get(1),
            "--data=" + data);
    assertThat(node.line()).contains("\"ready\":");
    try (Incumbent incumbent = Incumbent.connect(uri)) {
      FencedStore store = incumbent.coordinator().store();
      Bytes value = Bytes.utf8("x".repeat(64 * 1024));
      CompletableFuture<Void> filled = new CompletableFuture<>();
      var _ =
          incumbent.lead(
              "writer",
              leadership -> {
                FencedStore.Writer writer = FencedStore.Writer.of(leadership);
                for (int i = 0; i < mebibytes * VALUES_PER_MIB; i++) {
                  store.put(writer, "k" + i, value, OptionalLong.empty()).join();
                }
                filled.complete(null);
                leadership.stopSignal().await();
              });
      filled.get(3, TimeUnit.MINUTES);
    }
  }

  void kill() throws Exception {
    node.child().signal("KILL");
    assertThat(node.child().awaitEnd(CommandProcesses.PATIENCE)).isTrue();
  }

  @Override
  public void close() {
    commands.close();
  }
}
