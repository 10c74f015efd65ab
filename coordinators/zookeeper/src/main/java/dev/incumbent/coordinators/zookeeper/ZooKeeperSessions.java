package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceSettings;
import java.time.Duration;
import java.util.Optional;
import org.apache.zookeeper.ZooKeeper;
import org.jetbrains.annotations.ApiStatus;

/**
 * Provides the ZooKeeper fence with sessions, using the coordinator's URI, login and TLS. It is not
 * an API for applications.
 *
 * <p>Thread-safe. It connects when the first session is requested.
 */
@ApiStatus.Internal
public final class ZooKeeperSessions implements AutoCloseable {
  private final ZooKeeperAddress address;
  private final Duration timeout;
  private Optional<ZooKeeperClient> client = Optional.empty();
  private boolean closed;

  private ZooKeeperSessions(ZooKeeperAddress address, Duration timeout) {
    this.address = address;
    this.timeout = timeout;
  }

  /**
   * Parses a fence's URI.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static ZooKeeperSessions of(CoordinatorUri uri, FenceSettings settings) {
    try {
      return new ZooKeeperSessions(
          ZooKeeperAddress.of(uri.toUri("fence"), settings.environment()), settings.timeout());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          String.valueOf(e.getMessage()).replaceFirst("^coordinator", "fence"), e);
    }
  }

  /** Returns the URI's path. */
  public String path() {
    return address.root();
  }

  /** Returns the URI without its user, password and settings. */
  public String label() {
    return address.label();
  }

  /** Returns whether the URI has a user. */
  public boolean hasUser() {
    return address.login().isPresent();
  }

  /** Returns the current session, which replaces an expired one. It may not be connected yet. */
  public synchronized ZooKeeper current() throws Exception {
    if (closed) {
      throw new IllegalStateException("the fence is closed");
    }
    if (client.isEmpty()) {
      client = Optional.of(new ZooKeeperClient(address, timeout, _ -> {}));
    }
    return client.get().session();
  }

  /** Reports a denial. If the password has been rotated, a new session uses it. */
  public synchronized void denied() {
    client.ifPresent(ZooKeeperClient::denied);
  }

  @Override
  public synchronized void close() {
    closed = true;
    client.ifPresent(ZooKeeperClient::close);
  }
}
