package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.election.ElectionName;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Maps election names to node names. Characters that ZooKeeper does not allow are percent-encoded
 * ({@code %2F}).
 *
 * <p>Source: ZooKeeper's {@code PathUtils.validatePath}.
 */
final class ElectionNodes {
  private ElectionNodes() {}

  static String encode(ElectionName election) {
    String name = election.value();
    if (name.equals(".") || name.equals("..")) {
      return name.replace(".", "%2E");
    }
    StringBuilder node = new StringBuilder();
    name.codePoints()
        .forEach(c -> {
          if (isAllowed(c)) {
            node.appendCodePoint(c);
          } else {
            for (byte one : Character.toString(c).getBytes(StandardCharsets.UTF_8)) {
              node.append(String.format("%%%02X", one));
            }
          }
        });
    return node.toString();
  }

  /** ZooKeeper rejects surrogates, so only the Basic Multilingual Plane is allowed. */
  private static boolean isAllowed(int c) {
    boolean control = c < 0x20 || (c >= 0x7F && c <= 0x9F);
    return !control && c != '/' && c != '%' && c < 0xFFF0 && (c < 0xD800 || c > 0xF8FF);
  }

  /** The election of a node; empty if the node belongs to another application. */
  static Optional<ElectionName> decode(String node) {
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    try {
      for (int at = 0; at < node.length(); at++) {
        if (node.charAt(at) == '%') {
          name.write(Integer.parseInt(node.substring(at + 1, at + 3), 16));
          at += 2;
        } else {
          name.writeBytes(node.substring(at, at + 1).getBytes(StandardCharsets.UTF_8));
        }
      }
      ElectionName election = new ElectionName(name.toString(StandardCharsets.UTF_8));
      return Optional.of(election).filter(it -> encode(it).equals(node));
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      return Optional.empty();
    }
  }
}
