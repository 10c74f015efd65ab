package dev.incumbent.coordinators.zookeeper;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/** What people do to the nodes behind a store's back. */
final class Nodes implements AutoCloseable {
  private static final int SESSION_MILLIS = 20_000;

  private final ZooKeeper session;

  Nodes(int port) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
    session =
        new ZooKeeper(
            "127.0.0.1:" + port,
            SESSION_MILLIS,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            },
            config);
    if (!connected.await(60, TimeUnit.SECONDS)) {
      throw new AssertionError("no connection to port " + port);
    }
  }

  void login(String userAndPassword) {
    session.addAuthInfo("digest", userAndPassword.getBytes(StandardCharsets.UTF_8));
  }

  void make(String path, String data, List<ACL> access) throws Exception {
    byte[] content = data.getBytes(StandardCharsets.UTF_8);
    // The client asks whether it has null in it, which not every list answers.
    session.create(path, content, new ArrayList<>(access), CreateMode.PERSISTENT);
  }

  void make(String path, String data) throws Exception {
    make(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE);
  }

  /** With all below it, where somebody may write meanwhile. */
  void delete(String path) throws Exception {
    for (int attempt = 0; !isDeleted(path); attempt++) {
      if (attempt == 20) {
        throw new AssertionError(path + " was not deleted");
      }
    }
  }

  private boolean isDeleted(String path) throws Exception {
    try {
      return ZKUtil.deleteRecursive(session, path, 100);
    } catch (KeeperException.NoNodeException _) {
      // What was below it was replaced between two looks.
      return session.exists(path, false) == null;
    }
  }

  void set(String path, String data) throws Exception {
    session.setData(path, data.getBytes(StandardCharsets.UTF_8), -1);
  }

  void restrict(String path, List<ACL> access) throws Exception {
    session.setACL(path, new ArrayList<>(access), -1);
  }

  /** Restricts a node and all below it to one login. */
  void handOver(String path, String userAndPassword) throws Exception {
    Id owner = new Id("digest", DigestAuthenticationProvider.generateDigest(userAndPassword));
    for (String node : ZKUtil.listSubTreeBFS(session, path)) {
      restrict(node, List.of(new ACL(ZooDefs.Perms.ALL, owner)));
    }
  }

  List<String> children(String path) throws Exception {
    return session.getChildren(path, false);
  }

  String data(String path) throws Exception {
    return new String(session.getData(path, false, null), StandardCharsets.UTF_8);
  }

  List<ACL> access(String path) throws KeeperException, InterruptedException {
    return session.getACL(path, null);
  }

  @Override
  public void close() {
    try {
      session.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Puts a copy of a server's data in the place of what is there; no server may use either. */
  static void copy(Path from, Path to) throws Exception {
    if (Files.exists(to)) {
      try (Stream<Path> old = Files.walk(to)) {
        for (Path one : old.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(one);
        }
      }
    }
    Files.createDirectories(to.getParent());
    try (Stream<Path> files = Files.walk(from)) {
      for (Path one : files.toList()) {
        Files.copy(one, to.resolve(from.relativize(one).toString()));
      }
    }
  }
}
