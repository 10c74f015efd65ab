package dev.incumbent.locks;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.internal.DsTransactions;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of a lock: it checks the nesting, acquires the elections in order, and runs the body.
 *
 * <p>Threads: used only by the caller's thread.
 */
final class LockCall {
  private static final Logger LOG = System.getLogger(Locks.class.getName());
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

  /** How long a call with a wait of zero may take to learn whether the lock is free. */
  private static final long ONE_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The innermost call whose body is running. Unlike a leadership, it is never propagated. */
  private static final ThreadLocal<@Nullable LockCall> RUNNING = new ThreadLocal<>();

  private final LockConfig config;
  private final List<LockTarget> targets;
  private final Duration wait;
  private final long startNanos = System.nanoTime();
  private final @Nullable LockCall outer = RUNNING.get();

  /** In the order of {@link #targets}. */
  private final List<LockQueue.Hold> holds = new ArrayList<>();

  LockCall(LockConfig config, List<LockTarget> targets, Duration wait) {
    if (Objects.requireNonNull(wait, "wait").isNegative()) {
      throw new IllegalArgumentException("The wait " + wait + " is negative. Use zero or more.");
    }
    this.config = config;
    this.targets = targets;
    this.wait = wait;
  }

  <T extends @Nullable Object, E extends Exception> T run(LockBody<T, E> body)
      throws E, InterruptedException {
    for (LockCall call = outer; call != null; call = call.outer) {
      if (call.config.coordinator().equals(config.coordinator())
          && call.config.name().equals(config.name())
          && call.config.width().isWide == config.width().isWide
          && call.isNamed() == isNamed()) {
        return reenter(call, body);
      }
    }
    if (config.isInTransaction() || DsTransactions.isActive()) {
      throw rejected(
          "Cannot acquire %s inside a transaction, which would commit after the release."
                  .formatted(this)
              + " Acquire the lock first, and begin and commit the transaction in its body.");
    }
    try {
      acquire();
      Observation following = LockFollower.start(holds);
      try (following) {
        return runBody(body);
      }
    } finally {
      release();
    }
  }

  private boolean isNamed() {
    return targets.getFirst().keys().isEmpty();
  }

  private <T extends @Nullable Object, E extends Exception> T reenter(
      LockCall holder, LockBody<T, E> body) throws E {
    if (isInCoroutineWithin(holder)) {
      throw rejected(
          ("Cannot acquire %s in a coroutine on the thread that holds %s, because that thread can"
                  + " run several coroutines, which would not exclude each other. Call the lock in"
                  + " withContext(Dispatchers.IO). If this is the holder's own coroutine, call code"
                  + " that does not lock again.")
              .formatted(this, holder));
    }
    List<Leadership> locks = targets.stream().map(it -> requireHeld(holder, it)).toList();
    LeadershipFrame before = LeadershipFrame.innermost();
    LeadershipFrame frame = checkedOuter(before);
    for (Leadership lock : locks) {
      lock.requireValid();
      // An open transaction requires that the innermost leadership stays the same.
      if (before == null || before.stack().noneMatch(it -> isEntered(it, lock))) {
        frame = new LeadershipFrame(lock, false, frame);
      }
    }
    LeadershipFrame innermost = frame;
    return WatchedLeadership.runInner(
        locks.getLast(), lock -> LeadershipScope.resume(innermost, () -> body.run(lock)));
  }

  /** A nested {@code runBlocking} also runs the coroutines of the one outside the lock. */
  private boolean isInCoroutineWithin(LockCall holder) {
    AtomicLong bodies =
        new AtomicLong(Stream.iterate(outer, it -> !holder.equals(it), it -> it.outer).count());
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .takeWhile(it -> !isBody(it) || bodies.getAndDecrement() > 0)
                .anyMatch(it -> it.getClassName().startsWith("kotlinx.coroutines.")));
  }

  private static boolean isBody(StackWalker.StackFrame frame) {
    return frame.getClassName().equals(LockCall.class.getName())
        && frame.getMethodName().equals("runBody");
  }

  private static boolean isEntered(LeadershipFrame frame, Leadership lock) {
    return !frame.isPropagated() && WatchedLeadership.unwatched(frame.leadership()).equals(lock);
  }

  private Leadership requireHeld(LockCall holder, LockTarget wanted) {
    for (int i = 0; i < holder.targets.size(); i++) {
      if (holder.targets.get(i).keys().containsAll(wanted.keys())) {
        return holder.holds.get(i).leadership();
      }
    }
    throw rejected(
        "Cannot acquire %s while this thread holds %s, because that can deadlock."
                .formatted(this, holder)
            + " Lock all keys of a group in one call, with callAll().");
  }

  private void acquire() throws InterruptedException {
    long waitNanos = wait.isZero() ? ONE_ATTEMPT_NANOS : TimeUnit.NANOSECONDS.convert(wait);
    try {
      acquireWithin(Math.min(waitNanos, Long.MAX_VALUE / 2));
    } catch (LockTimeoutException e) {
      Duration waited = since(startNanos);
      config.timeouts().incrementAndGet();
      tell(it -> it.timedOut(config.name(), waited));
      throw new LockTimeoutException(
          e.reason(),
          "Could not acquire %s in %s ms, so its body did not run. %s"
              .formatted(this, waited.toMillis(), e.getMessage()));
    }
  }

  /**
   * Does not count the wait after a start of the store's server (S-2). It makes that allowance only
   * once, so that a server that keeps restarting cannot block the caller indefinitely.
   */
  private void acquireWithin(long waitNanos) throws InterruptedException {
    try {
      acquireBy(startNanos + waitNanos);
    } catch (LockTimeoutException e) {
      // A single attempt that ends early has found a holder, or another caller ahead of it.
      if (System.nanoTime() - startNanos < waitNanos || config.isClosed()) {
        throw e;
      }
      var end = CoordinatorWiring.of(config.coordinator()).findStartupEndNanos(config.lease());
      acquireBy(end.filter(it -> it - startNanos > 0).orElseThrow(() -> e) + waitNanos);
    }
  }

  private void acquireBy(long deadlineNanos) throws InterruptedException {
    requireWidth(deadlineNanos);
    while (holds.size() < targets.size()) {
      LockTarget target = targets.get(holds.size());
      boolean holdsKey = outer != null || !holds.isEmpty();
      holds.add(LockQueue.acquire(config, target, wait.isZero(), holdsKey, deadlineNanos));
      requireWidth(deadlineNanos);
      // A signal keeps its first cause, so a maximum hold hides a later loss.
      if (isExpired() || holds.stream().anyMatch(LockCall::isEnding)) {
        release();
      }
    }
  }

  private void requireWidth(long deadlineNanos) throws InterruptedException {
    if (!isNamed()) {
      config.width().requireUnambiguous(config, !holds.isEmpty(), deadlineNanos);
    }
  }

  /** After a maximum hold, the lease is still renewed. */
  private static boolean isEnding(LockQueue.Hold hold) {
    return hold.attempt().exclusion.isVacated()
        || hold.leadership()
            .stopSignal()
            .cause()
            .filter(it -> it != StopSignal.Cause.HANDOVER)
            .isPresent();
  }

  private <T extends @Nullable Object, E extends Exception> T runBody(LockBody<T, E> body)
      throws E {
    LeadershipFrame checked = checkedOuter(LeadershipFrame.innermost());
    List<Leadership> locks = holds.stream().map(LockQueue.Hold::leadership).toList();
    Duration waited = since(startNanos);
    locks
        .getLast()
        .annotateEnd(LockNames.endNote(waited.toMillis(), config.timeouts().getAndSet(0)));
    tell(it -> it.acquired(config.name(), waited));
    long heldNanos = System.nanoTime();
    RUNNING.set(this);
    boolean expired = false;
    T result;
    try {
      result =
          WatchedLeadership.runInner(
              locks.getLast(),
              lock -> {
                List<Leadership> entered = new ArrayList<>(locks);
                entered.set(locks.size() - 1, lock);
                return LeadershipScope.run(checked, entered, () -> advised(body).run(lock));
              });
      expired = isExpired();
    } catch (Throwable failure) {
      expired = isExpired();
      if (expired) {
        failure.addSuppressed(new LockExpiredException(toString(), null));
      }
      tell(it -> it.failed(config.name(), failure));
      throw failure;
    } finally {
      RUNNING.set(outer);
      if (!expired) {
        locks.forEach(Lineage::detach);
      }
      boolean wasExpired = expired;
      tell(it -> it.released(config.name(), since(heldNanos), wasExpired));
    }
    if (expired) {
      throw new LockExpiredException(toString(), result);
    }
    return result;
  }

  private <T extends @Nullable Object, E extends Exception> LockBody<T, E> advised(
      LockBody<T, E> body) {
    for (LockListener listener : config.listeners()) {
      if (listener instanceof LockAdvice advice) {
        return lock -> advice.run(body, lock);
      }
    }
    return body;
  }

  /**
   * Returns the leaderships that the body is checked against besides its own (K-8). A propagated
   * one is entered, since the lock would otherwise take its place in the fence's check. That
   * excludes an earlier acquisition of this lock, which the task does not hold.
   */
  private @Nullable LeadershipFrame checkedOuter(@Nullable LeadershipFrame innermost) {
    LeadershipFrame checked = innermost;
    if (innermost != null && innermost.isPropagated() && !isOwn(innermost.leadership())) {
      checked = new LeadershipFrame(innermost.leadership(), false, innermost);
    }
    for (LeadershipFrame frame = checked; frame != null; frame = frame.outer()) {
      if (!frame.isPropagated()) {
        frame.leadership().requireValid();
      }
    }
    return checked;
  }

  private boolean isOwn(Leadership leadership) {
    String election = leadership.election().composed().value();
    return isNamed()
        ? election.equals(config.name())
        : LockNames.parse(election).filter(it -> it.group().equals(config.name())).isPresent();
  }

  private boolean isExpired() {
    return holds.stream().anyMatch(it -> it.leadership().remaining().isZero());
  }

  private void release() {
    while (!holds.isEmpty()) {
      holds.remove(holds.size() - 1).attempt().leave();
    }
  }

  private void tell(Consumer<LockListener> event) {
    for (LockListener listener : config.listeners()) {
      try {
        event.accept(listener);
      } catch (RuntimeException e) {
        LOG.log(Level.WARNING, "A listener of lock '" + config.name() + "' failed", e);
      }
    }
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }

  private RejectedException rejected(String message) {
    tell(it -> it.rejected(config.name()));
    return new RejectedException(Failure.of(FailureCode.REJECTED, message));
  }

  /** Names the lock and its first key, on one line of limited length. */
  @Override
  public String toString() {
    if (isNamed()) {
      return "lock '" + config.name() + "'";
    }
    String key = LockNames.findKey(targets.getFirst().metadata()).orElse("");
    boolean hasMore = targets.size() > 1 || targets.getFirst().keys().size() > 1;
    return "key '%s'%s of '%s'"
        .formatted(
            UNPRINTABLE.matcher(key).replaceAll("?"), hasMore ? " and others" : "", config.name());
  }
}
