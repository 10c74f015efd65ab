package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.internal.queue.QueueRow.Claim;
import dev.incumbent.jobs.internal.queue.QueueRow.Mark;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one leadership of a slot claims, starts, stops and rescues. It has no clock, thread
 * or I/O. Times are the database's epoch milliseconds.
 *
 * <p>Its host calls it on one thread, and reports nothing else between sending a poll or a claim
 * and reporting the answer. So a row that a poll lacks was claimed before that poll.
 *
 * <p>It claims only for free threads, never ahead. So a claim is the recorded start (J-3), and no
 * row waits behind a slow one.
 */
public final class QueueDispatcher {
  /** A later time is left to a poll. */
  private static final long MAX_WAKE_MILLIS = 2_000;

  private static final int MAX_LOST_CLAIMS = 100;

  /** A row under one claim. */
  public record Held(RowId id, Claim claim) {
    public static Held of(QueueRow row) {
      return new Held(row.id(), Objects.requireNonNull(row.claim()));
    }
  }

  /**
   * What one poll has read.
   *
   * @param earliest the first {@code due} of each name that has waiting rows and is not paused
   * @param held all claimed rows, of any slot
   */
  public record Poll(long now, Map<String, Long> earliest, Set<Held> held) {}

  /**
   * What follows from a poll.
   *
   * @param gone running rows that have lost their claim, as to a cancellation
   * @param orphans this slot's rows without an attempt, each with whether one may have started
   * @param stalled other slots that have kept a row of a name that is handled here since the last
   *     poll. They may be dead
   */
  public record Findings(Set<Held> gone, Map<Held, Boolean> orphans, Set<String> stalled) {}

  /**
   * Where the last full claim has ended. The next one skips the dead index entries before it, which
   * a long snapshot keeps. Each poll resets it.
   */
  public record Position(long due, String key) {
    public static final Position START = new Position(Long.MIN_VALUE, "");
  }

  /** One claim statement. */
  public record Request(String job, Claim claim, Position after, int threads, int limit) {}

  /**
   * A row that a claim has returned.
   *
   * @param wasDue its {@code due} before the claim
   * @param hasSiblings whether its key has other rows, of which one may be running
   * @param address its {@code ctid} on PostgreSQL, and otherwise empty
   */
  public record Claimed(QueueRow row, long wasDue, boolean hasSiblings, String address) {}

  /**
   * What follows from a claim.
   *
   * @param attempts the rows of each attempt
   * @param surplus rows to give back, each with its outcome
   */
  public record Dispatch(List<List<Claimed>> attempts, Map<QueueRow, QueuePlan.Outcome> surplus) {}

  private static final class Lane {
    /** When a claim may find rows. */
    final NavigableSet<Long> times = new TreeSet<>();

    Position position = Position.START;
    int attempts;

    /** The last claim had rows that join no batch, so the next asks for one row per thread. */
    boolean hadSingles;
  }

  private final String slot;
  private final long token;
  private final int threads;

  /** In the order of their turns. */
  private final Map<String, Lane> lanes = new LinkedHashMap<>();

  private final Set<Held> running = new LinkedHashSet<>();

  /** Rows and claims that have never started, but may still be stored as this slot's. */
  private final Set<Held> unstarted = new LinkedHashSet<>();

  private final Deque<Long> lostClaims = new ArrayDeque<>();
  private Set<Held> heldBefore = new LinkedHashSet<>();
  private int attempts;

  /** The one running row that was interrupted twice, and so may be what kills its process. */
  private @Nullable Held suspect;

  /**
   * @param threads how many attempts may run at a time
   */
  public QueueDispatcher(String slot, long token, int threads) {
    this.slot = slot;
    this.token = token;
    this.threads = threads;
  }

  /** A row of that name has been committed, and is due then. */
  public void wake(String job, long due, long now) {
    if (due - now < MAX_WAKE_MILLIS) {
      lanes.computeIfAbsent(job, _ -> new Lane()).times.add(Math.max(due, now));
    }
  }

  /**
   * Takes the result of a poll.
   *
   * @param handled the names that this replica has handlers for
   */
  public Findings polled(Poll poll, Set<String> handled) {
    for (Lane lane : lanes.values()) {
      lane.position = Position.START;
      lane.times.removeIf(it -> it <= poll.now() || it - poll.now() > MAX_WAKE_MILLIS);
    }
    for (String job : handled) {
      Optional.ofNullable(poll.earliest().get(job))
          .ifPresent(lanes.computeIfAbsent(job, _ -> new Lane()).times::add);
    }
    Set<Held> gone = new LinkedHashSet<>(running);
    gone.removeAll(poll.held());
    unstarted.retainAll(poll.held());
    Map<Held, Boolean> orphans = new LinkedHashMap<>();
    Set<String> stalled = new TreeSet<>();
    for (Held row : poll.held()) {
      if (!row.claim().slot().equals(slot)) {
        if (heldBefore.contains(row) && handled.contains(row.id().job())) {
          stalled.add(row.claim().slot());
        }
      } else if (!running.contains(row)) {
        orphans.put(row, !unstarted.contains(row) && !lostClaims.contains(row.claim().id()));
      }
    }
    heldBefore = poll.held();
    return new Findings(gone, orphans, stalled);
  }

  /**
   * Returns the claim whose turn it is, if any is due.
   *
   * @param batchSizes of the names that may start now
   * @param names how many have handlers. One of several holds at most half of the threads
   * @param free how many of the threads that the queue shares with scheduled jobs it may take
   */
  public Optional<Request> nextClaim(
      Map<String, Integer> batchSizes, int names, int free, long claimId, long now) {
    for (Map.Entry<String, Lane> entry : lanes.entrySet()) {
      Lane lane = entry.getValue();
      Integer batchSize = batchSizes.get(entry.getKey());
      int share = (names > 1 ? Math.ceilDiv(threads, 2) : threads) - lane.attempts;
      int count = Math.min(share, Math.min(free, threads - attempts));
      if (batchSize != null && count > 0 && lane.times.floor(now) != null) {
        String job = entry.getKey();
        lane.times.headSet(now, true).clear();
        lanes.remove(job);
        lanes.put(job, lane);
        int limit = lane.hadSingles ? count : count * batchSize;
        Claim claim = new Claim(slot, token, claimId);
        return Optional.of(new Request(job, claim, lane.position, count, limit));
      }
    }
    return Optional.empty();
  }

  /** The next time after {@code now} at which a claim comes due. */
  public long nextTime(long now) {
    return lanes.values().stream()
        .flatMap(it -> Stream.ofNullable(it.times.higher(now)))
        .reduce(Long.MAX_VALUE, Math::min);
  }

  /** The claim has failed, but may have committed. */
  public void claimLost(Request request) {
    lostClaims.add(request.claim().id());
    if (lostClaims.size() > MAX_LOST_CLAIMS) {
      lostClaims.remove();
    }
  }

  /**
   * Divides the result of a claim into attempts.
   *
   * @param rows in the order in which they were due
   */
  public Dispatch claimed(Request request, List<Claimed> rows, long now) {
    Lane lane = Objects.requireNonNull(lanes.get(request.job()));
    boolean isFull = rows.size() == request.limit();
    if (isFull || !request.after().equals(Position.START)) {
      lane.times.add(now);
    }
    lane.position =
        isFull
            ? new Position(rows.getLast().wasDue(), rows.getLast().row().id().key())
            : Position.START;
    lane.hadSingles = !rows.stream().allMatch(QueueDispatcher::joinsBatch);
    Dispatch dispatch = new Dispatch(new ArrayList<>(), new LinkedHashMap<>());
    List<Claimed> batch = null;
    for (Claimed claimed : rows) {
      QueueRow row = claimed.row();
      boolean isSuspect = row.run().interruptions() >= 2;
      if (joinsBatch(claimed)
          && batch != null
          && batch.size() < request.limit() / request.threads()) {
        batch.add(claimed);
      } else if (isSuspect && suspect != null) {
        dispatch.surplus().put(row, QueuePlan.Outcome.yielded(row));
      } else if (dispatch.attempts().size() == request.threads()) {
        dispatch.surplus().put(row, QueuePlan.Outcome.unstarted(row, 0));
      } else {
        dispatch.attempts().add(new ArrayList<>(List.of(claimed)));
        batch = joinsBatch(claimed) ? dispatch.attempts().getLast() : batch;
        suspect = isSuspect ? Held.of(row) : suspect;
      }
      (dispatch.surplus().containsKey(row) ? unstarted : running).add(Held.of(row));
    }
    lane.attempts += dispatch.attempts().size();
    attempts += dispatch.attempts().size();
    return dispatch;
  }

  private static boolean joinsBatch(Claimed claimed) {
    QueueRow.Run run = claimed.row().run();
    return run.mark() == Mark.NONE && run.attempts() == 0 && !claimed.hasSiblings();
  }

  /** An attempt has stored its results, or has given up on that. */
  public void ended(List<Claimed> attempt) {
    for (Claimed claimed : attempt) {
      Held row = Held.of(claimed.row());
      running.remove(row);
      suspect = row.equals(suspect) ? null : suspect;
    }
    Objects.requireNonNull(lanes.get(attempt.getFirst().row().id().job())).attempts--;
    attempts--;
  }

  /** Whether a name has neither an attempt nor, as far as is known, a row that is due. */
  public boolean isIdle(String job, long now) {
    Lane lane = lanes.get(job);
    return lane == null || (lane.attempts == 0 && lane.times.floor(now) == null);
  }
}
