package dev.incumbent.cli.doctor;

import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Judges measured times against the timings of a lease. */
record TimingChecks(LeaseTimings timings) {
  /** A clock that is further off shifts the periods of scheduled jobs noticeably. */
  private static final Duration MAX_OFFSET = Duration.ofSeconds(1);

  /**
   * Returns how far this host's clock is ahead at least, given a remote time that was read between
   * two local ones; negative if it is behind.
   */
  static Duration offset(Instant before, Instant remote, Instant after) {
    if (remote.isBefore(before)) {
      return Duration.between(remote, before);
    }
    return remote.isAfter(after) ? Duration.between(remote, after) : Duration.ZERO;
  }

  /**
   * Judges the median latencies. A single slow change is only a warning. A call to a store times
   * out at the limit. A read is one call, and a change up to two.
   */
  Finding roundTrip(List<Duration> reads, List<Duration> changes) {
    Duration call = Collections.max(List.of(median(reads), median(changes).dividedBy(2)));
    Duration slowest = Collections.max(changes);
    Duration limit =
        StoreCoordinators.callTimeout(new ClientConfig(timings, "doctor", Optional.empty()));
    String detail =
        "a read takes %s ms and a change %s ms (slowest: %s ms); a TTL of %s ms allows %s ms per call"
            .formatted(
                median(reads).toMillis(),
                median(changes).toMillis(),
                slowest.toMillis(),
                timings.ttl().toMillis(),
                limit.toMillis());
    String remedy =
        "Use a TTL of at least %s s, or a closer or less loaded coordinator."
            .formatted(Collections.max(List.of(slowest, call)).multipliedBy(4).toSeconds() + 1);
    if (call.compareTo(limit) >= 0) {
      return Finding.fail(Check.ROUND_TRIP, detail, remedy);
    }
    return slowest.compareTo(limit) > 0
        ? Finding.warn(Check.ROUND_TRIP, detail, remedy)
        : Finding.ok(Check.ROUND_TRIP, detail);
  }

  private static Duration median(List<Duration> times) {
    return times.stream().sorted().toList().get(times.size() / 2);
  }

  /** A pause that begins just before a renewal must end before the lease's deadline. */
  Finding pauses(Duration longest, Duration watched) {
    Duration limit = Duration.ofNanos(timings.deadlineNanos(0)).minus(timings.renewal());
    String detail =
        "this process stalled for at most %s ms in %s ms; a leader survives %s ms"
            .formatted(longest.toMillis(), watched.toMillis(), limit.toMillis());
    String remedy = "Check this host's load, CPU limit and swapping, or use a longer TTL.";
    if (longest.compareTo(limit) >= 0) {
      return Finding.fail(Check.PAUSES, detail, remedy);
    }
    return longest.multipliedBy(4).compareTo(limit) > 0
        ? Finding.warn(Check.PAUSES, detail, remedy)
        : Finding.ok(Check.PAUSES, detail);
  }

  /**
   * Judges this host's wall clock. No election depends on it, but a jump can end a leadership
   * (S-7), and scheduled jobs compare it across hosts.
   *
   * @param jump how far it moved against the monotonic clock
   * @param ahead of the coordinator's clock, if that is known
   */
  Finding clock(Duration jump, Optional<Duration> ahead) {
    if (jump.abs().compareTo(timings.margin()) > 0) {
      return Finding.warn(
          Check.CLOCK,
          "the wall clock jumped by " + jump.toMillis() + " ms, and a jump can end a leadership",
          "Let NTP slew the clock instead of stepping it.");
    }
    if (ahead.isEmpty()) {
      return Finding.ok(Check.CLOCK, "steady; the coordinator reports no time to compare with");
    }
    if (ahead.get().abs().compareTo(MAX_OFFSET) <= 0) {
      return Finding.ok(Check.CLOCK, "steady, and within 1 s of the coordinator's");
    }
    return Finding.warn(
        Check.CLOCK,
        "this host's clock is %s ms %s the coordinator's, so scheduled jobs can run twice or late"
            .formatted(
                ahead.get().abs().toMillis(), ahead.get().isNegative() ? "behind" : "ahead of"),
        "Synchronize both hosts with NTP.");
  }
}
