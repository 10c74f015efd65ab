package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.hosts.Ports;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Nodes on stored folders, at free ports of loopback.
 *
 * <p>A folder belongs to the addresses that it was written at, which may be in use. So the ports in
 * it are replaced, by others of as many digits, and the checksums over them are made anew; nothing
 * else is changed.
 */
final class MovedNodes implements AutoCloseable {
  private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d{5}");
  private static final Pattern OWN_ADDRESSES =
      Pattern.compile("(?s)\nnode (\\w+)\n.*\nmember \\1 (\\S+) 127\\.0\\.0\\.1:(\\d+)\n");
  private static final int LOG_HEADER_BYTES = 8;

  private final List<Node> nodes = new ArrayList<>();

  /** Starts a node on each of the folders, which are of one cluster. */
  static MovedNodes start(Path... folders) throws Exception {
    Map<String, String> ports = newPorts(folders[0].resolve("node"));
    MovedNodes moved = new MovedNodes();
    boolean ready = false;
    try {
      for (Path directory : folders) {
        movePorts(directory, ports);
        moved.nodes.add(startNode(directory, folders.length > 1));
      }
      for (Node node : moved.nodes) {
        assertThat(node.awaitReady(Duration.ofSeconds(60)))
            .as("the node at %s is ready on the stored data directory", node.address())
            .isTrue();
      }
      ready = true;
      return moved;
    } finally {
      if (!ready) {
        moved.close();
      }
    }
  }

  String uri() {
    return nodes.getFirst().uri();
  }

  @Override
  public void close() {
    nodes.forEach(Node::close);
  }

  private static Node startNode(Path directory, boolean hasPeers) throws IOException {
    Matcher own = OWN_ADDRESSES.matcher(read(directory.resolve("node")));
    assertThat(own.find()).as("the identity in %s names its node", directory).isTrue();
    NodeConfig.Builder config =
        NodeConfig.of(own.group(2), directory).raftPort(Integer.parseInt(own.group(3)));
    if (hasPeers) {
      // By default, a stall of 450 ms loses the quorum, and reads then fail immediately (S-10).
      config.electionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(3));
    }
    return Node.start(config.build());
  }

  /** In the same order as the old ones, because members are listed in the order of addresses. */
  private static Map<String, String> newPorts(Path identity) throws IOException {
    TreeSet<String> old = new TreeSet<>();
    PORT.matcher(read(identity)).results().forEach(port -> old.add(port.group()));
    TreeSet<String> free = new TreeSet<>();
    Ports.free(old.size()).forEach(port -> free.add(Integer.toString(port)));
    assertThat(free).as("free ports of five digits").allMatch(port -> port.length() == 5);
    Iterator<String> next = free.iterator();
    Map<String, String> ports = new TreeMap<>();
    old.forEach(port -> ports.put(port, next.next()));
    return ports;
  }

  private static void movePorts(Path directory, Map<String, String> ports) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    for (Path file : files) {
      String old = read(file);
      String moved =
          PORT.matcher(old).replaceAll(port -> ports.getOrDefault(port.group(), port.group()));
      if (!moved.equals(old)) {
        byte[] bytes = moved.getBytes(StandardCharsets.ISO_8859_1);
        String name = file.getFileName().toString();
        Files.write(
            file,
            name.equals("node") ? sumText(moved) : name.startsWith("log_") ? sumLog(bytes) : bytes);
      }
    }
  }

  /** One character a byte. */
  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  /** The last line is the checksum of all before it. */
  private static byte[] sumText(String text) {
    String summed = text.substring(0, text.lastIndexOf("crc32c "));
    CRC32C sum = new CRC32C();
    sum.update(summed.getBytes(StandardCharsets.US_ASCII));
    return String.format("%scrc32c %08x\n", summed, sum.getValue())
        .getBytes(StandardCharsets.US_ASCII);
  }

  /** Each entry is its length, its bytes, and the checksum of both; zeros follow the last one. */
  private static byte[] sumLog(byte[] log) {
    ByteBuffer at = ByteBuffer.wrap(log).position(LOG_HEADER_BYTES);
    while (at.hasRemaining() && log[at.position()] != 0) {
      int start = at.position();
      int length = 0;
      int shift = 0;
      byte next;
      do {
        next = at.get();
        length |= (next & 0x7f) << shift;
        shift += 7;
      } while (next < 0);
      at.position(at.position() + length);
      CRC32C sum = new CRC32C();
      sum.update(log, start, at.position() - start);
      at.putInt((int) sum.getValue());
    }
    return log;
  }
}
