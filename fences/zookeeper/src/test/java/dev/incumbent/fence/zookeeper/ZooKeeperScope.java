package dev.incumbent.fence.zookeeper;

import static dev.incumbent.kit.fence.TestClaims.SPACE;

import dev.incumbent.coordinators.zookeeper.ZooKeeperServer;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.ProxiedFenceScope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** A created fence behind a proxy, whose effects are sequential nodes. */
final class ZooKeeperScope extends ProxiedFenceScope {
  private static final int SESSION_MILLIS = 40_000;

  final String root = "/" + UUID.randomUUID();
  final String path = root + "/fence";
  final String data = root + "/data";

  /** A client that bypasses the proxy. */
  final ZooKeeper client;

  final ZooKeeperFence direct;
  final ZooKeeperFence fence;
  private final Optional<ZooKeeper> proxied;

  ZooKeeperScope(ZooKeeperServer server, boolean byUri) throws Exception {
    super(server.port());
    client = connect(server.port());
    direct = ZooKeeperFence.of(() -> client, path);
    proxied = byUri ? Optional.empty() : Optional.of(connect(proxy.port()));
    fence =
        byUri
            ? open("zookeeper://127.0.0.1:" + proxy.port() + path, Map.of())
            : ZooKeeperFence.of(proxied::orElseThrow, path);
    fence.create(SPACE);
    client.multi(List.of(create(data, CreateMode.PERSISTENT)));
  }

  static ZooKeeperFence open(String uri, Map<String, String> environment) {
    return (ZooKeeperFence)
        Fences.open(uri, new FenceSettings(Map.of(), environment, Duration.ofSeconds(20)));
  }

  private static ZooKeeper connect(int port) throws IOException {
    ZooKeeper session = new ZooKeeper("127.0.0.1:" + port, SESSION_MILLIS, _ -> {});
    Await.until(() -> session.getState().isConnected());
    return session;
  }

  static Op create(String node, CreateMode mode) {
    return Op.create(node, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
  }

  @Override
  protected ZooKeeperFence fence() {
    return fence;
  }

  @Override
  protected ZooKeeperFence direct() {
    return direct;
  }

  List<Op> effect(String effect) {
    return List.of(create(data + "/" + effect + "#", CreateMode.PERSISTENT_SEQUENTIAL));
  }

  @Override
  protected void write(WriterIdentity writer, String effect) throws KeeperException {
    fence.multi(writer, effect(effect));
  }

  @Override
  protected void write(Leadership leadership, String effect) throws KeeperException {
    fence.multi(leadership, effect(effect));
  }

  @Override
  protected void writeUnfenced(String effect) throws Exception {
    client.multi(effect(effect));
  }

  private Stream<String> applied() throws Exception {
    return client.getChildren(data, false).stream().map(it -> it.substring(0, it.indexOf('#')));
  }

  @Override
  protected Set<String> effects() throws Exception {
    return applied().collect(Collectors.toSet());
  }

  @Override
  protected long count(String effect) throws Exception {
    return applied().filter(effect::equals).count();
  }

  @Override
  protected void clear() throws Exception {
    List<Op> deletions =
        client.getChildren(data, false).stream().map(it -> Op.delete(data + "/" + it, -1)).toList();
    if (!deletions.isEmpty()) {
      client.multi(deletions);
    }
  }

  @Override
  protected void deleteFence() throws Exception {
    ZKUtil.deleteRecursive(client, path);
  }

  @Override
  public void close() {
    fence.close();
    try {
      if (proxied.isPresent()) {
        proxied.get().close();
      }
      client.close();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    proxy.close();
  }
}
