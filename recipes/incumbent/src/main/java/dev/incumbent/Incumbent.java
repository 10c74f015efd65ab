package dev.incumbent;

import dev.incumbent.client.Daemon;
import dev.incumbent.coordinators.jdbc.JdbcProvider;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Observation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorSource;
import dev.incumbent.spi.Coordinators;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import javax.sql.DataSource;

/**
 * Where an application begins: of all replicas that call {@link #lead} for an election, one runs
 * its work at a time.
 *
 * <pre>{@code
 * try (Incumbent incumbent = Incumbent.connect("jdbc:postgresql://db/app")) {
 *   incumbent.lead("mail", leadership -> {
 *     while (leadership.stopSignal().cause().isEmpty()) {
 *       sendNextMail();
 *     }
 *   });
 *   awaitShutdown();
 * }
 * }</pre>
 *
 * <p>Whoever fails stands again after a pause. Work that returns gives the election to the next
 * replica, which runs it in its turn; a job that is due once a day for all of them takes {@link
 * LeadOptions#every}.
 *
 * <p>Guarantees: those of the {@link Coordinator} behind it. NOT guaranteed: that a write lands
 * while the leadership is valid; only a fence decides that ({@link LeadOptions#fencedBy}).
 *
 * <p>Threads: safe for use by any thread.
 */
public final class Incumbent implements AutoCloseable {
  private final Coordinator coordinator;
  private final boolean owned;
  private final LeadershipListeners listeners = new LeadershipListeners();
  private final Set<LastingCandidacy> candidacies = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService timer =
      Daemon.readyTimer(work -> Daemon.thread("incumbent-stands-again", work));

  private volatile boolean closed;

  private Incumbent(Coordinator coordinator, boolean owned) {
    this.coordinator = coordinator;
    this.owned = owned;
  }

  /**
   * Connects in the background to the coordinator of a URI: {@code jdbc:postgresql://db/app},
   * {@code etcd://…}, {@code incumbent://…}; in tests, {@code mem:NAME}. The time to live is {@link
   * Coordinators#defaultTtl}.
   *
   * @throws IllegalArgumentException if the URI is malformed, or the artifact that serves it is not
   *     on the class path; names it
   */
  public static Incumbent connect(String uri) {
    return connect(uri, ClientConfig.ofThisProcess().withTtl(Coordinators.defaultTtl(uri)));
  }

  /** The same under another label, or with another lease: {@link ClientConfig#withTtl}. */
  public static Incumbent connect(String uri, ClientConfig config) {
    Objects.requireNonNull(uri, "uri");
    return new Incumbent(Coordinators.connect(uri, required(config)), true);
  }

  /**
   * Keeps the elections in the application's own database, in two tables that are made when they
   * are missing.
   *
   * <p>It takes two connections, and on PostgreSQL a third, and keeps them until it is closed, so
   * that a lease is renewed however busy the application keeps its pool: make the pool larger by as
   * many. Close it before the pool.
   *
   * @throws dev.incumbent.error.UnavailableException if the database cannot be reached now, or
   *     refuses the user; says which
   * @throws IllegalArgumentException if the database is of a kind that cannot hold elections
   */
  public static Incumbent connect(DataSource database) {
    return connect(database, ClientConfig.ofThisProcess());
  }

  /** The same under another label, or with another lease: {@link ClientConfig#withTtl}. */
  public static Incumbent connect(DataSource database, ClientConfig config) {
    Objects.requireNonNull(database, "database");
    return new Incumbent(JdbcProvider.connect(database, required(config)), true);
  }

  /**
   * Connects like {@link #connect(DataSource, ClientConfig)}, with the election tables in the given
   * PostgreSQL schema, which is created if it is missing.
   *
   * @throws IllegalArgumentException also if the name is invalid or the database is not PostgreSQL
   */
  public static Incumbent connect(DataSource database, ClientConfig config, String schema) {
    Objects.requireNonNull(database, "database");
    Objects.requireNonNull(schema, "schema");
    return new Incumbent(JdbcProvider.connect(database, required(config), schema), true);
  }

  /**
   * Connects to a node that runs in this process.
   *
   * <pre>{@code
   * try (Node node = Node.start(config);
   *     Incumbent incumbent = Incumbent.connect(node)) { … }
   * }</pre>
   */
  public static Incumbent connect(CoordinatorSource node) {
    return connect(node, ClientConfig.ofThisProcess());
  }

  /** The same under another label, or with another lease: {@link ClientConfig#withTtl}. */
  public static Incumbent connect(CoordinatorSource node, ClientConfig config) {
    Objects.requireNonNull(node, "node");
    return new Incumbent(node.connect(required(config)), true);
  }

  /** Uses a coordinator that the application has connected itself, and closes itself. */
  public static Incumbent with(Coordinator coordinator) {
    return new Incumbent(Objects.requireNonNull(coordinator, "coordinator"), false);
  }

  private static ClientConfig required(ClientConfig config) {
    return Objects.requireNonNull(config, "config");
  }

  /**
   * Runs {@code work} whenever this replica leads the election: until that returns, or is told to
   * stop by {@link dev.incumbent.election.Leadership#stopSignal}.
   *
   * <p>Returns at once. If the work throws, this replica stands again after a pause of 1 s, which
   * grows to 1 min, and any other may lead meanwhile. If it returns by itself, it is done here.
   *
   * @return closes to stop standing; {@link Candidacy#finished} completes when the work has
   *     returned by itself
   * @throws IllegalArgumentException if the name is no election's
   * @throws dev.incumbent.error.RejectedException if this stands in that election already
   */
  public Candidacy lead(String election, LeaderTask work) {
    return lead(election, LeadOptions.defaults(), work);
  }

  /**
   * The same, otherwise than by default.
   *
   * <pre>{@code
   * incumbent.lead("report", LeadOptions.every(Duration.ofDays(1)), leadership -> writeReport());
   * }</pre>
   */
  public Candidacy lead(String election, LeadOptions options, LeaderTask work) {
    Objects.requireNonNull(election, "election");
    Objects.requireNonNull(options, "options");
    Objects.requireNonNull(work, "work");
    LastingCandidacy candidacy =
        new LastingCandidacy(
            coordinator, options, options.campaign(election), work, listeners, timer);
    candidacies.add(candidacy);
    try {
      requireOpen();
      candidacy.begin();
    } catch (RuntimeException e) {
      candidacies.remove(candidacy);
      throw e;
    }
    var unused = candidacy.finished().whenComplete((end, failure) -> candidacies.remove(candidacy));
    return candidacy;
  }

  private void requireOpen() {
    if (closed) {
      throw new UnavailableException(
          Failure.of(FailureCode.UNAVAILABLE, "this Incumbent is closed: connect another"));
    }
  }

  /**
   * Leads until a stage completes, without a thread for as long: for a process that leads thousands
   * of elections.
   *
   * <pre>{@code
   * incumbent.leadAsync("shard-17", leadership -> {
   *   Shard shard = open(17);
   *   return leadership.stopSignal().asStage().thenCompose(cause -> shard.closeLater());
   * });
   * }</pre>
   */
  public Candidacy leadAsync(String election, AsyncLeaderTask work) {
    return lead(election, LeadOptions.defaults(), work);
  }

  /** The same, otherwise than by default. */
  public Candidacy leadAsync(String election, LeadOptions options, AsyncLeaderTask work) {
    return lead(election, options, work);
  }

  /** Tells of each leadership that {@link #lead} brings from now on, until that is closed. */
  public Observation observe(LeadershipListener listener) {
    return listeners.add(Objects.requireNonNull(listener, "listener"));
  }

  /** The coordinator behind it, for whatever else it can do: who leads, its health, hand-overs. */
  public Coordinator coordinator() {
    return coordinator;
  }

  /**
   * Tells all work to stop, waits until it has returned, and gives the elections to others.
   * Idempotent. Waits no longer than their leases last, and not at all for work that calls it.
   */
  @Override
  public void close() {
    closed = true;
    List<LastingCandidacy> all = List.copyOf(candidacies);
    all.forEach(LastingCandidacy::standNoMore);
    if (owned) {
      coordinator.close();
    } else {
      LastingCandidacy.closeAll(all);
    }
    timer.shutdownNow();
  }
}
