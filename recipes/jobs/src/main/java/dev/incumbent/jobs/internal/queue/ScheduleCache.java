package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Parsed schedules, because many keys share one, and parsing costs more than a run. */
final class ScheduleCache {
  private static final int MAX_CACHED = 1_000;
  private static final Map<String, Optional<CronSchedule>> PARSED = new ConcurrentHashMap<>();

  private ScheduleCache() {}

  /** Empty if this JDK does not know its zone. */
  static Optional<CronSchedule> parse(QueueRow.Repeat repeat) {
    if (PARSED.size() > MAX_CACHED) {
      PARSED.clear();
    }
    return PARSED.computeIfAbsent(repeat.schedule(), JobCodec::parse);
  }
}
