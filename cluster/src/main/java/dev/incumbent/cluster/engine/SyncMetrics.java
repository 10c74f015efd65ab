package dev.incumbent.cluster.engine;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.util.TimeDuration;
import org.jetbrains.annotations.ApiStatus;

/**
 * Discards the Ratis metrics, except the time to sync the log. The default registry would read the
 * clock about ten times for every entry, and store each sample in a reservoir.
 *
 * <p>Ratis finds this class through {@link java.util.ServiceLoader}.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class SyncMetrics extends MetricRegistries {
  /** Receives each running engine's sync times in nanoseconds, by its Ratis group member id. */
  static final Map<String, LongConsumer> BY_MEMBER = new ConcurrentHashMap<>();

  @Override
  public void clear() {}

  @Override
  public RatisMetricRegistry create(MetricRegistryInfo info) {
    return new Registry(info);
  }

  @Override
  public boolean remove(MetricRegistryInfo key) {
    return false;
  }

  @Override
  public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
    return Optional.empty();
  }

  @Override
  public Set<MetricRegistryInfo> getMetricRegistryInfos() {
    return Set.of();
  }

  @Override
  public Collection<RatisMetricRegistry> getMetricRegistries() {
    return List.of();
  }

  @Override
  public void addReporterRegistration(
      Consumer<RatisMetricRegistry> reporterRegistration,
      Consumer<RatisMetricRegistry> stopReporter) {}

  @Override
  public void enableJmxReporter() {}

  @Override
  public void enableConsoleReporter(TimeDuration consoleReportRate) {}

  private record Registry(MetricRegistryInfo info) implements RatisMetricRegistry {
    private static final Timekeeper TIMER = () -> () -> 0;
    private static final LongCounter COUNTER = new Uncounted();

    @Override
    public Timekeeper timer(String name) {
      LongConsumer syncs = BY_MEMBER.get(info.getPrefix());
      if (syncs == null || !name.equals(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME)) {
        return TIMER;
      }
      return () -> {
        long startNanos = System.nanoTime();
        return () -> {
          long nanos = System.nanoTime() - startNanos;
          syncs.accept(nanos);
          return nanos;
        };
      };
    }

    @Override
    public LongCounter counter(String name) {
      return COUNTER;
    }

    @Override
    public boolean remove(String name) {
      return false;
    }

    @Override
    public <T> void gauge(String name, Supplier<Supplier<T>> gauge) {}

    @Override
    public MetricRegistryInfo getMetricRegistryInfo() {
      return info;
    }
  }

  private static final class Uncounted implements LongCounter {
    @Override
    public void inc(long n) {}

    @Override
    public void dec(long n) {}

    @Override
    public long getCount() {
      return 0;
    }
  }
}
