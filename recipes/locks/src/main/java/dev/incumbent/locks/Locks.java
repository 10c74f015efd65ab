package dev.incumbent.locks;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.ThisHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A group of fenced locks, one for each key. A holder that was paused beyond its lease cannot write
 * through the fence after the next holder has started.
 *
 * <pre>{@code
 * Locks orders = Locks.builder(incumbent, "orders").fencedBy(database.fence()).build();
 * Receipt receipt = orders.call(orderId, Duration.ofSeconds(2), lock -> charge(orderId));
 * }</pre>
 *
 * <p>Guarantees: K-1 to K-9. Not guaranteed: that unrelated keys never wait for each other, because
 * they share 256 elections; anything about effects that bypass the fence after the lease has ended.
 *
 * <p>Threads: thread-safe. It needs no closing, and works until the coordinator is closed.
 */
public final class Locks {
  private final LockConfig config;

  private Locks(LockConfig config) {
    this.config = config;
  }

  /**
   * Starts configuring a group, whose elections are named {@code NAME/lock/N}, or a named lock.
   *
   * @param name 1 to 200 bytes, the same on all replicas
   */
  public static Builder builder(Incumbent incumbent, String name) {
    return new Builder(Objects.requireNonNull(incumbent, "incumbent").coordinator(), name);
  }

  /** The name of the group. */
  public String name() {
    return config.name();
  }

  /** Returns the election that a key shares with other keys. It will not change. */
  public ElectionName electionOf(Object key) {
    return LockNames.stripeOf(name(), LockNames.keyText(key)).election();
  }

  /**
   * Locks a key, runs {@code body} on the calling thread, and releases the lock. Begin and commit
   * transactions inside the body. If this thread already holds the key, the body runs immediately.
   *
   * @param key a non-empty string, an integer, a UUID or an enum. Keys with the same text, such as
   *     42 and "42", are the same key
   * @param wait includes the round trips that acquire a free lock. Zero makes one attempt of at
   *     most 5 s, which does not queue behind a holder
   * @throws LockTimeoutException if the wait has passed; the body did not run
   * @throws InterruptedException if the wait was interrupted; the body did not run
   * @throws LockExpiredException if the body returned after the lease had ended
   * @throws dev.incumbent.error.RejectedException if this thread is in a transaction or holds
   *     another key of the group, or the coordinator refused; the body did not run
   * @throws dev.incumbent.error.LeadershipLostException if a lock or leadership around this call
   *     has ended; the body did not run
   * @throws dev.incumbent.error.UnavailableException if the coordinator is closed
   * @throws E if the body throws it
   */
  public <T extends @Nullable Object, E extends Exception> T call(
      Object key, Duration wait, LockBody<T, E> body) throws E, InterruptedException {
    return callAll(Collections.singleton(key), wait, body);
  }

  /**
   * Like {@link #call}, for several keys. They are locked in a fixed order, so that two such calls
   * cannot deadlock. The body gets the leadership of the last, and a {@code FencedDataSource}
   * checks all of them, but only the last in a task on another thread. A reentrant {@link #call}
   * gives you the leadership of any other.
   *
   * @param wait for all keys together
   */
  public <T extends @Nullable Object, E extends Exception> T callAll(
      Collection<?> keys, Duration wait, LockBody<T, E> body) throws E, InterruptedException {
    SortedMap<Integer, LockTarget> targets = new TreeMap<>();
    for (Object key : keys) {
      String text = LockNames.keyText(key);
      LockNames.Stripe stripe = LockNames.stripeOf(name(), text);
      targets
          .computeIfAbsent(
              stripe.number(), any -> new LockTarget(stripe.election(), new ArrayList<>()))
          .keys()
          .add(text);
    }
    if (targets.isEmpty()) {
      throw new IllegalArgumentException("No key of '" + name() + "' is given. Pass at least one.");
    }
    return new LockCall(config, List.copyOf(targets.values()), wait).run(body);
  }

  /** Configures a group or a named lock. Not thread-safe. */
  public static final class Builder {
    private final Coordinator coordinator;
    private final String name;
    private final List<LockListener> listeners = new ArrayList<>();
    private String candidate = ThisHost.process();
    private List<Fence> fences = List.of();
    private Optional<Duration> maxHold = Optional.empty();
    private BooleanSupplier inTransaction = () -> false;

    private Builder(Coordinator coordinator, String name) {
      this.coordinator = coordinator;
      this.name = LockNames.requireGroup(name);
    }

    /**
     * Registers the fences that each acquisition claims. Without one, nothing rejects the writes of
     * a holder whose lease has ended.
     */
    public Builder fencedBy(Fence... value) {
      fences = List.of(value);
      return this;
    }

    /**
     * Sets the stop signal once a lock has been held this long, 1 s to 365 days. The body is not
     * interrupted, and keeps the lock until it returns. Default: no limit.
     */
    public Builder maxHold(Duration value) {
      maxHold = Optional.of(value);
      return this;
    }

    /** Names this process for operators; {@code HOST/PROCESS} by default. "#lock" is appended. */
    public Builder candidate(String value) {
      candidate = new CandidateName(value).value();
      return this;
    }

    /**
     * Lets a call detect the transactions of a framework. Those on a connection of the registered
     * {@code FencedDataSource} are detected without it.
     *
     * @param value whether the calling thread is in a transaction
     */
    public Builder transactionCheck(BooleanSupplier value) {
      inTransaction = Objects.requireNonNull(value, "transaction check");
      return this;
    }

    /** Adds a listener for waits, holds and timeouts. */
    public Builder listener(LockListener value) {
      listeners.add(Objects.requireNonNull(value, "listener"));
      return this;
    }

    /**
     * Returns a group of locks on keys, without contacting the coordinator.
     *
     * @throws IllegalArgumentException if a fence has no {@linkplain Fence#hasScopePerElection
     *     scope per election}, or a setting is out of range
     */
    public Locks build() {
      for (Fence fence : fences) {
        if (!fence.hasScopePerElection()) {
          throw new IllegalArgumentException(
              ("Fence '%s' serves one election, but the keys of '%s' use %d. Use the fence of a"
                      + " FencedDataSource, or a named lock without keys.")
                  .formatted(fence.name(), name, LockNames.STRIPES));
        }
      }
      return new Locks(config());
    }

    /**
     * Returns a single lock without keys, which works with every fence.
     *
     * @throws IllegalArgumentException if the name is that of a group's election, or a setting is
     *     out of range
     */
    public NamedLock buildNamed() {
      if (LockNames.parse(name).isPresent()) {
        throw new IllegalArgumentException(
            "Lock name '" + name + "' is reserved for the keys of a group. Choose another name.");
      }
      return new NamedLock(config());
    }

    private LockConfig config() {
      String suffix = LockNames.CANDIDATE_SUFFIX;
      CandidateName holder =
          new CandidateName(candidate.endsWith(suffix) ? candidate : candidate + suffix);
      LockConfig config =
          new LockConfig(
              coordinator,
              name,
              holder,
              fences,
              maxHold,
              inTransaction,
              List.copyOf(listeners),
              new AtomicLong());
      // Validates the settings now, instead of in the first call.
      var unused = config.campaign(new LockTarget(new ElectionName(name), List.of()), false);
      return config;
    }
  }
}
