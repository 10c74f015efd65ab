package dev.incumbent.election;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client's connection to the service that holds the elections. Its session is opened on first
 * use, and shared by all of the client's changes and candidacies, except those that ask for a
 * longer lease. Applications normally use {@code Incumbent}, which wraps it.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-1">S-1 to S-10</a> and C-1 to C-4, to the
 * extent that the underlying coordinator declares them.
 *
 * <p>Thread-safe. Methods that return a stage never block.
 */
public interface Coordinator extends AutoCloseable {
  /**
   * Joins an election as a candidate. Each time the candidate is elected, {@code task} runs after
   * the promotion has succeeded. If a closed candidacy of this candidate has not finished yet, for
   * example during an outage, the new one campaigns after it.
   *
   * @throws dev.incumbent.error.RejectedException if this candidate is already campaigning in that
   *     election in this session
   */
  Candidacy campaign(CampaignConfig config, LeaderTask task);

  /**
   * Joins an election like {@link #campaign(CampaignConfig, LeaderTask)}, but with a longer lease.
   * The leadership then survives a longer outage of the coordinator. In return, a crashed leader is
   * replaced later, unless fast failover applies.
   *
   * <p>Candidacies that ask for the same TTL share an additional session, which is closed with this
   * client. On a store, its renewal interval grows with the TTL, up to 4 s. If the coordinator's
   * maximum is lower, the TTL is shortened to fit. The ordinary session is used instead if the
   * application chose its TTL, if that TTL is at least as long, or if the client does not support
   * additional sessions.
   *
   * @param longerTtl the preferred time to live; at most 1 h
   * @throws dev.incumbent.error.RejectedException also for a fifth different TTL besides 10 s and
   *     20 s
   */
  Candidacy campaign(CampaignConfig config, LeaderTask task, Duration longerTtl);

  /** Returns the interface for reading, observing and administering elections. */
  Elections elections();

  /**
   * Returns the coordinator's own fenced key-value store. If the coordinator has none (see {@link
   * CoordinatorCapabilities#keepsValues}), every call on it fails with {@code REJECTED}.
   */
  FencedStore store();

  /** Returns the features that this kind of coordinator supports. Never blocks. */
  CoordinatorCapabilities capabilities();

  /** Returns the coordinator's current availability to this client. Never blocks. */
  CoordinatorHealth health();

  /** Returns why services, jobs or shards of this client are not working (L-6). Never blocks. */
  List<WorkProblem> problems();

  /**
   * Passes the coordinator's health to {@code observer} immediately and after every change. The
   * last state is {@code CLOSED}. The observer runs on its own thread, with no lock held. States
   * that are superseded while a call is running are skipped.
   *
   * @throws dev.incumbent.error.RejectedException if 1,000 health observations are already open
   */
  Observation observeHealth(Consumer<CoordinatorHealth> observer);

  /** Returns the status that each known node reports, once per node and in order of address. */
  List<NodeReport> nodes();

  /**
   * Returns the implementation as the given type, if it has that type. Incumbent's modules find
   * their internal hooks this way, so a decorator must forward the call. An independent
   * implementation returns empty. Never blocks.
   */
  <T> Optional<T> unwrap(Class<T> type);

  /**
   * Closes every candidacy, stopping its work before releasing it (S-5), and then closes the
   * session. It can block for as long as the drain bounds allow, and then at most 20 s for the
   * work's tasks (S-3). Idempotent.
   */
  @Override
  void close();
}
