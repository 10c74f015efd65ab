package dev.incumbent.client;

import static dev.incumbent.client.Interleavings.require;

import dev.incumbent.client.Interleavings.Race;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.core.session.RenewedLease;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** S-7 and lease rule 4 across threads: whoever was told that no time is left is right for ever. */
@Tag("long")
class LeaseCellInterleavingsTest {
  private static final long SECOND = 1_000_000_000;

  /** At 10 s: the first lease has just run out. */
  private static final Clocks CLOCKS = new Clocks(() -> 10 * SECOND, () -> 0);

  private interface Lease {
    int seenExpired();

    boolean move(RenewedLease later);

    long remainingNanos();
  }

  @Test
  void s7_aLeaseThatAThreadSawExpiredIsNeverMoved() {
    Interleavings.run(() -> new AskedWhileMoved(new Shipped()));
  }

  @Test
  void s7_convictsALeaseThatIsMovedUnderNoLock() {
    Interleavings.convict(() -> new AskedWhileMoved(new Unlocked()));
  }

  @Test
  void reportsItsEndOnce() {
    Interleavings.run(() -> new AskedByTwo(new Shipped()));
  }

  @Test
  void detectsALeaseThatReportsItsEndTwice() {
    Interleavings.convict(() -> new AskedByTwo(new Unlocked()));
  }

  private static final class AskedWhileMoved implements Race {
    private final Lease lease;
    private long told;

    AskedWhileMoved(Lease lease) {
      this.lease = lease;
    }

    @Override
    public void one() {
      told = lease.remainingNanos();
    }

    @Override
    public void other() {
      lease.move(until(20));
    }

    @Override
    public void check() {
      require(told > 0 || lease.remainingNanos() == 0, "no time is left for ever once it was so");
    }
  }

  private static final class AskedByTwo implements Race {
    private final Lease lease;

    AskedByTwo(Lease lease) {
      this.lease = lease;
    }

    @Override
    public void one() {
      lease.remainingNanos();
    }

    @Override
    public void other() {
      lease.remainingNanos();
    }

    @Override
    public void check() {
      require(lease.seenExpired() == 1, "its end is told once");
    }
  }

  private static final class Shipped implements Lease {
    private final AtomicInteger seenExpired = new AtomicInteger();
    private final SharedLease lease = new SharedLease(until(10), seenExpired::incrementAndGet);

    @Override
    public int seenExpired() {
      return seenExpired.get();
    }

    @Override
    public boolean move(RenewedLease later) {
      return lease.move(later);
    }

    @Override
    public long remainingNanos() {
      return lease.remainingNanos(CLOCKS);
    }
  }

  /** Looks and then changes, under no lock. */
  private static final class Unlocked implements Lease {
    private final AtomicInteger seenExpired = new AtomicInteger();
    private volatile Optional<RenewedLease> lease = Optional.of(until(10));

    @Override
    public int seenExpired() {
      return seenExpired.get();
    }

    @Override
    public boolean move(RenewedLease later) {
      if (lease.isEmpty()) {
        return false;
      }
      lease = Optional.of(later);
      return true;
    }

    @Override
    public long remainingNanos() {
      Optional<RenewedLease> current = lease;
      long left = current.isEmpty() ? 0 : current.get().remainingNanos(CLOCKS.read());
      if (left == 0 && current.isPresent()) {
        lease = Optional.empty();
        seenExpired.incrementAndGet();
      }
      return left;
    }
  }

  private static RenewedLease until(long seconds) {
    return new RenewedLease(new ClockReading(0, 0), seconds * SECOND, OptionalLong.empty());
  }
}
