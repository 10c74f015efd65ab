package dev.incumbent.coordinators.etcd;

import com.google.common.net.HostAndPort;
import dev.incumbent.threads.internal.ThreadStarts;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the URI's hosts to all of their addresses, and leaves out names that do not resolve now.
 * jetcd's own resolver uses the first address of a name, and fails if any name is unknown.
 *
 * <p>Threads: gRPC calls it in its synchronization context; lookups run on its offload executor.
 */
final class MemberResolver extends NameResolver {
  private static final String SCHEME = "incumbent-etcd";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Registration());
  }

  private final List<String> endpoints;
  private final int turn;
  private final Args args;
  private Optional<Listener2> listener = Optional.empty();
  private boolean resolving;

  private MemberResolver(URI target, Args args) {
    this.endpoints = List.of(target.getPath().substring(1).split(",", -1));
    this.turn = Integer.parseInt(target.getQuery());
    this.args = args;
  }

  /**
   * The gRPC target for these {@code HOST:PORT}s.
   *
   * @param turn consecutive numbers start with different addresses
   */
  static String target(List<String> endpoints, int turn) {
    String all = URLEncoder.encode(String.join(",", endpoints), StandardCharsets.UTF_8);
    return SCHEME + ":///" + all + "?" + turn;
  }

  private static List<EquivalentAddressGroup> addresses(String endpoint) {
    HostAndPort member = HostAndPort.fromString(endpoint);
    // TLS verifies the name in the URI, not the address.
    Attributes named =
        Attributes.newBuilder()
            .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, endpoint)
            .build();
    try {
      return Arrays.stream(InetAddress.getAllByName(member.getHost()))
          // Sort, so that round-robin DNS cannot cancel out the rotation by turn.
          .sorted(Comparator.comparing(InetAddress::getHostAddress))
          .map(it -> new EquivalentAddressGroup(new InetSocketAddress(it, member.getPort()), named))
          .toList();
    } catch (UnknownHostException _) {
      return List.of();
    }
  }

  private StatusOr<List<EquivalentAddressGroup>> resolve() {
    List<EquivalentAddressGroup> all = new ArrayList<>();
    endpoints.forEach(it -> all.addAll(addresses(it)));
    // An empty list fails the calls too, but unlike an error it is not logged for each attempt.
    Collections.rotate(all, turn);
    return StatusOr.fromValue(all);
  }

  /** Empty: each address carries its own. */
  @Override
  public String getServiceAuthority() {
    return "";
  }

  @Override
  public void start(Listener2 started) {
    listener = Optional.of(started);
    refresh();
  }

  @Override
  public void refresh() {
    if (resolving) {
      return;
    }
    resolving = true;
    Executor offload = Objects.requireNonNull(args.getOffloadExecutor());
    // An error here would close the channel permanently.
    Executor blocking = work -> ThreadStarts.soon(() -> offload.execute(work));
    blocking.execute(() -> {
      ResolutionResult result =
          ResolutionResult.newBuilder().setAddressesOrError(resolve()).build();
      args.getSynchronizationContext()
          .execute(() -> {
            resolving = false;
            listener.ifPresent(it -> it.onResult2(result));
          });
    });
  }

  @Override
  public void shutdown() {
    listener = Optional.empty();
  }

  private static final class Registration extends NameResolverProvider {
    @Override
    public @Nullable NameResolver newNameResolver(URI target, Args args) {
      return SCHEME.equals(target.getScheme()) ? new MemberResolver(target, args) : null;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    /** The lowest priority, so that the application's other channels keep their default scheme. */
    @Override
    protected int priority() {
      return 0;
    }
  }
}
