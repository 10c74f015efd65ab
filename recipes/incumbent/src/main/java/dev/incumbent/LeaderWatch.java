package dev.incumbent;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Observation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import dev.incumbent.threads.internal.Daemon;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

/**
 * Keeps the leader of one election in memory, so that you can route requests to it. Create one with
 * {@link Incumbent#watchLeader}.
 *
 * <p>Not guaranteed: that the named candidate still leads. <b>Never use it to decide whether this
 * replica may write.</b> It lags behind the coordinator, and keeps the last leader during an
 * outage. On a compare-and-set store, a dead leader stays named until another candidate replaces
 * it.
 *
 * <p>A leader that is stopping for a hand-over stays named until its work has returned, and one
 * that has crashed until it is replaced. {@code coordinator().health()} shows an outage. On a
 * store, a watch causes as many reads as a standby.
 *
 * <p>Threads: thread-safe.
 */
public final class LeaderWatch implements AutoCloseable {
  /**
   * A leader that has claimed its fences, and whose leadership has not been withdrawn.
   *
   * @param metadata what the candidate has published, such as its address
   */
  public record Leader(CandidateName name, FencingToken token, Bytes metadata) {}

  private final Consumer<Optional<Leader>> listener;
  private final Observation observation;

  /** Not the observer's thread, so that a listener that blocks delays no update. */
  private final ThreadPoolExecutor notifier =
      Daemon.pool(1, it -> Daemon.thread("incumbent-leader-listener", it));

  private volatile Optional<Leader> leader = Optional.empty();
  volatile boolean closed;

  /** The argument of the listener's last call, if it has had one. */
  private volatile List<Optional<Leader>> notified = List.of();

  LeaderWatch(Elections elections, ElectionName election, Consumer<Optional<Leader>> listener) {
    this.listener = listener;
    observation = elections.observe(List.of(election), new HolderTracker());
  }

  /**
   * Returns the last known leader, without blocking. It is empty while there is no leader, until
   * the coordinator's first answer, and after {@link #close}.
   */
  public Optional<Leader> findLeader() {
    return closed ? Optional.empty() : leader;
  }

  /** Queues at most one notification, which then reads the latest leader. */
  private void publish(Optional<Leader> newest) {
    leader = newest;
    if (notifier.getQueue().isEmpty()) {
      notifier.execute(Daemon.lasting(this::notifyListener));
    }
  }

  /** If the listener throws, this is logged and repeated, which notifies only of a later change. */
  private void notifyListener() {
    Optional<Leader> newest = leader;
    if (!closed && !notified.contains(newest)) {
      notified = List.of(newest);
      listener.accept(newest);
    }
  }

  /** Stops watching. It does not wait for a call of the listener that is under way. Idempotent. */
  @Override
  public void close() {
    closed = true;
    observation.close();
  }

  /** Follows the holder from its grant, because only that event has its metadata. */
  private final class HolderTracker implements ElectionObserver {
    private Optional<Leader> holder = Optional.empty();
    private Optional<SessionId> session = Optional.empty();
    private boolean promoted;

    @Override
    public void resync(ElectionEvent.Position at, List<ElectionView> views) {
      var held = views.stream().flatMap(it -> it.holder().stream()).findFirst();
      held = held.filter(it -> it.withdrawn().isEmpty());
      holder = held.map(it -> new Leader(it.candidate(), it.token(), it.metadata()));
      session = held.map(ElectionView.Holder::session);
      promoted = held.filter(ElectionView.Holder::promoted).isPresent();
      publish(holder.filter(_ -> promoted));
    }

    @Override
    public void event(ElectionEvent event) {
      switch (event.kind()) {
        case GRANTED -> {
          holder = event.token().map(it -> new Leader(event.candidate(), it, event.metadata()));
          session = Optional.of(event.session());
          promoted = false;
        }
        case PROMOTED -> promoted = true;
        case UPDATED -> holder = holder.map(it -> updated(it, event));
        case WITHDRAWN, ENDED -> holder = Optional.empty();
        case JOINED, LEFT -> {}
      }
      publish(holder.filter(_ -> promoted));
    }

    /** A waiting candidate can have the holder's name, or its session. */
    private Leader updated(Leader held, ElectionEvent event) {
      return session.equals(Optional.of(event.session())) && held.name().equals(event.candidate())
          ? new Leader(held.name(), held.token(), event.metadata())
          : held;
    }
  }
}
