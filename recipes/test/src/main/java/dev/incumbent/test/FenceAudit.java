package dev.incumbent.test;

import dev.incumbent.fencing.internal.StatementObservers;
import dev.incumbent.fencing.internal.StatementObservers.CommitObserver;
import dev.incumbent.fencing.internal.StatementObservers.StatementObserver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * Finds the writes that go through a {@code FencedDataSource} without a fence, on any thread.
 *
 * <pre>{@code
 * try (FenceAudit audit = FenceAudit.of(database)) {
 *   JobTester.run(jobs, "invoices", instant);
 *   audit.assertAllWritesFenced();
 * }
 * }</pre>
 *
 * <p>Every statement but a plain read is a write, unless it only controls the transaction, changes
 * one of Incumbent's tables, or runs in {@code withoutFence}. A prepared statement's batch is one
 * write. A write counts when its transaction commits, because that can become fenced later. If its
 * connection is closed first, as in a JTA transaction, it counts then.
 *
 * <p>A task's write is fenced if its commit was checked against the work that started it. One that
 * commits after its lock or successful run is not, so the audit finds a forgotten {@code join()}.
 *
 * <p>Not seen: a second pool, {@code unfenced()}, a driver's own API such as {@code COPY}, an
 * object that was unwrapped to a class or before the audit, and a function that writes inside a
 * {@code SELECT}.
 *
 * <p>It does see a {@code COMMIT} in a script, and writes through an object that you unwrap to an
 * interface while the audit is open. That object is then a proxy, which you cannot cast to the
 * driver's class.
 *
 * <p>Threads: thread-safe. It also sees the writes of other tests that use the data source at the
 * same time.
 */
public final class FenceAudit implements AutoCloseable {
  private static final int MAX_REPORTED = 20;

  private final StatementObservers audits;
  private final StatementObserver observer = this::observe;
  private final List<UnfencedWrite> reported = new ArrayList<>();
  private long writes;
  private long unfenced;
  private boolean closed;

  private FenceAudit(StatementObservers audits) {
    this.audits = audits;
  }

  /**
   * Starts an audit. Set up the test's own data before this.
   *
   * @param database a {@code FencedDataSource}, or a data source that unwraps to one
   * @throws AssertionError if it is neither, because then fencing is off
   */
  public static FenceAudit of(DataSource database) {
    try {
      FenceAudit audit = new FenceAudit(database.unwrap(StatementObservers.class));
      audit.audits.open().add(audit.observer);
      return audit;
    } catch (SQLException e) {
      throw new AssertionError(
          "Fencing is off: "
              + database.getClass().getName()
              + " does not lead to a FencedDataSource. Audit the data source that the application"
              + " writes through. In Spring Boot, do not set incumbent.fenced=false in this test.",
          e);
    }
  }

  private CommitObserver observe(String sql) {
    UnfencedWrite write = new UnfencedWrite(sql);
    return isFenced -> count(write, isFenced);
  }

  private synchronized void count(UnfencedWrite write, boolean isFenced) {
    if (closed) {
      return;
    }
    writes++;
    if (!isFenced && ++unfenced <= MAX_REPORTED) {
      reported.add(write);
    }
    notifyAll();
  }

  /**
   * Waits until at least {@code count} writes, fenced or not, have committed since the audit
   * started. Call it if the application writes in the background.
   *
   * @return this audit
   * @throws AssertionError if there are fewer after {@code atMost}, or the thread is interrupted
   * @throws IllegalArgumentException if {@code count} is not positive
   */
  public synchronized FenceAudit awaitWrites(int count, Duration atMost) {
    if (count < 1) {
      throw new IllegalArgumentException("Cannot wait for " + count + " writes. Use at least 1.");
    }
    long startNanos = System.nanoTime();
    while (writes < count) {
      long leftNanos = TimeUnit.NANOSECONDS.convert(atMost) - (System.nanoTime() - startNanos);
      if (leftNanos <= 0) {
        throw new AssertionError(
            "Only %s of %s expected writes committed within %s ms."
                .formatted(writes, count, atMost.toMillis()));
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new AssertionError("Interrupted while waiting for the application's writes.", e);
      }
    }
    return this;
  }

  /**
   * Asserts that the application has committed a write, and that each one so far was fenced.
   *
   * @throws AssertionError otherwise. Its cause has the stack trace of the first unfenced write,
   *     and its suppressed exceptions those of up to 19 more
   */
  public synchronized void assertAllWritesFenced() {
    if (writes == 0) {
      throw new AssertionError(
          "The application committed no write through this data source, so the audit proves"
              + " nothing. Wait for background work with awaitWrites. Writes that are rolled back,"
              + " as in a @Transactional test, or that run in withoutFence do not count.");
    }
    if (unfenced > 0) {
      UnfencedWrite first = reported.getFirst();
      AssertionError failure =
          new AssertionError(
              ("%s. Use leadership.executor(pool) for work on other threads, and write and flush"
                      + " before the leader's work returns. Unfenced writes: %s of %s.")
                  .formatted(first.getMessage(), unfenced, writes),
              first);
      reported.stream().skip(1).forEach(failure::addSuppressed);
      throw failure;
    }
  }

  /** Stops recording. It asserts nothing, and what was recorded can still be asserted. */
  @Override
  public synchronized void close() {
    closed = true;
    audits.open().remove(observer);
  }

  /** Carries a statement's stack trace, in case its transaction commits without a fence. */
  private static final class UnfencedWrite extends Exception {
    private static final long serialVersionUID = 1;

    UnfencedWrite(String sql) {
      super(sql.strip() + " on " + Thread.currentThread().getName() + " was not fenced");
    }
  }
}
