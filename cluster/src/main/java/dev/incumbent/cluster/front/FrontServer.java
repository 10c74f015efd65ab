package dev.incumbent.cluster.front;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.StartRefusals;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.cluster.wire.Keepalive;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireServer;
import dev.incumbent.cluster.wire.WireService;
import dev.incumbent.cluster.wire.WireStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A node's front port, which serves clients' and peers' streams, and formation and membership
 * requests.
 *
 * <p>Guarantees: a stream that the remote side closed is distinguished from one that this node
 * closed or that timed out, which {@code ON_SUSPICION} relies on. Queues are bounded (see {@link
 * dev.incumbent.cluster.wire.WireStream}), and a message has at most 1 MiB.
 *
 * <p>Not guaranteed: any security, unless TLS is required.
 *
 * <p>Threads: thread-safe. For the callbacks, see {@link StreamListener}.
 */
public final class FrontServer implements AutoCloseable {
  private static final Keepalive KEEPALIVE =
      new Keepalive(Duration.ofSeconds(10), Duration.ofSeconds(5));

  private final WireServer server;

  private FrontServer(WireServer server) {
    this.server = server;
  }

  /**
   * The handlers of the port's services.
   *
   * @param sessions handles clients' streams
   * @param peers handles peers' streams
   * @param members handles requests about the member list
   * @param form answers a formation request; if it fails, its message is sent to the caller
   * @param denials notified of each stream that lacks the permission for its service, with the
   *     reason
   */
  public record Services(
      StreamListener sessions,
      StreamListener peers,
      StreamListener members,
      Function<byte[], CompletionStage<byte[]>> form,
      BiConsumer<WireStream, String> denials) {

    /** Services whose denials are not recorded. */
    public Services(
        StreamListener sessions,
        StreamListener peers,
        StreamListener members,
        Function<byte[], CompletionStage<byte[]>> form) {
      this(sessions, peers, members, form, (_, _) -> {});
    }

    /** The services for sessions and members check each message themselves. */
    private Function<WireService, StreamListener> byService() {
      StreamListener forming = new NodesOnly(new FormStreams(form), denials);
      StreamListener reporting = new NodesOnly(peers, denials);
      return service ->
          switch (service) {
            case SESSION -> sessions;
            case PEER -> reporting;
            case FORM -> forming;
            case MEMBERS -> members;
          };
    }
  }

  /** Listens without TLS. */
  public static FrontServer start(Address listen, Services services) {
    return start(listen, services, TransportSecurity.NONE);
  }

  /**
   * Starts to listen.
   *
   * @throws dev.incumbent.error.RejectedException if the address is in use or does not belong to
   *     this machine
   */
  public static FrontServer start(Address listen, Services services, TransportSecurity security) {
    return start(listen, services, KEEPALIVE, security);
  }

  static FrontServer start(
      Address listen, Services services, Keepalive keepalive, TransportSecurity security) {
    InetSocketAddress address = new InetSocketAddress(listen.host(), listen.port());
    if (address.isUnresolved()) {
      throw refusal(listen, "the host name cannot be resolved");
    }
    try {
      return new FrontServer(WireServer.start(address, services.byService(), keepalive, security));
    } catch (IOException e) {
      StartRefusals.requireLocal(listen, "clients");
      throw refusal(listen, String.valueOf(e.getMessage()));
    }
  }

  private static RuntimeException refusal(Address listen, String why) {
    return StartRefusals.refusal(
        "cannot listen on " + listen + ": " + why,
        listen.toString(),
        "stop the process that uses this address, or specify another address of this machine");
  }

  /**
   * Stops accepting connections, waits up to {@code bound} for the open ones to end, and then
   * closes them.
   */
  public void close(Duration bound) {
    server.close(bound);
  }

  /** Closes all connections immediately. Idempotent. */
  @Override
  public void close() {
    server.close();
  }
}
