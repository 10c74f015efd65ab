package dev.incumbent.fence.etcd;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.ProxiedFenceScope;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** A created fence behind a proxy, whose effects are keys. */
final class EtcdScope extends ProxiedFenceScope {
  final String key = "/" + UUID.randomUUID();
  final String data = key + "-data/";

  /** A client that bypasses the proxy. */
  final Client client;

  final EtcdFence direct;
  final EtcdFence fence;
  private final Optional<Client> proxied;

  EtcdScope(EtcdServer server, boolean byUri) throws Exception {
    super(server.port());
    client = connect(server.port());
    direct = EtcdFence.of(client, key);
    proxied = byUri ? Optional.empty() : Optional.of(connect(proxy.port()));
    fence =
        byUri
            ? open("etcd://127.0.0.1:" + proxy.port() + key, Map.of())
            : EtcdFence.of(proxied.orElseThrow(), key);
    // The first call loads gRPC, which can take longer than the fence's timeout.
    clear();
    fence.create(SPACE);
  }

  static EtcdFence open(String uri, Map<String, String> environment) {
    return (EtcdFence)
        Fences.open(uri, new FenceSettings(Map.of(), environment, Duration.ofSeconds(20)));
  }

  /** A client with jetcd's default retries. */
  private static Client connect(int port) {
    return Client.builder().endpoints("http://127.0.0.1:" + port).build();
  }

  static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Override
  protected EtcdFence fence() {
    return fence;
  }

  @Override
  protected EtcdFence direct() {
    return direct;
  }

  List<Op> effect(String effect) {
    return List.of(Op.put(bytes(data + effect), bytes("x"), PutOption.DEFAULT));
  }

  @Override
  protected void write(WriterIdentity writer, String effect) {
    fence.txn(writer, List.of(), effect(effect), List.of());
  }

  @Override
  protected void write(Leadership leadership, String effect) {
    fence.write(leadership, effect(effect).getFirst());
  }

  @Override
  protected void writeUnfenced(String effect) throws Exception {
    Await.answer(client.getKVClient().put(bytes(data + effect), bytes("x")));
  }

  @Override
  protected Set<String> effects() throws Exception {
    GetOption all = GetOption.builder().isPrefix(true).build();
    return Await.answer(client.getKVClient().get(bytes(data), all)).getKvs().stream()
        .map(it -> it.getKey().toString(UTF_8).substring(data.length()))
        .collect(Collectors.toSet());
  }

  @Override
  protected long count(String effect) throws Exception {
    return Await.answer(client.getKVClient().get(bytes(data + effect))).getKvs().stream()
        .mapToLong(KeyValue::getVersion)
        .sum();
  }

  @Override
  protected void clear() throws Exception {
    Await.answer(
        client.getKVClient().delete(bytes(data), DeleteOption.builder().isPrefix(true).build()));
  }

  @Override
  protected void deleteFence() throws Exception {
    Await.answer(client.getKVClient().delete(bytes(key)));
  }

  @Override
  public void close() {
    fence.close();
    proxied.ifPresent(Client::close);
    client.close();
    proxy.close();
  }
}
