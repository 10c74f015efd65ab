package dev.incumbent.shards;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;

/**
 * Publishes a member's {@link ShardStatus} as Micrometer meters named {@code incumbent.shards.*},
 * with the tag {@code group}. The application provides Micrometer.
 */
public final class ShardMetrics implements MeterBinder {
  private final Shards shards;

  public ShardMetrics(Shards shards) {
    this.shards = shards;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Tags tags = Tags.of("group", shards.name());
    Gauge.builder("incumbent.shards.members", shards, it -> it.status().members())
        .description("Live members")
        .tags(tags)
        .register(registry);
    Gauge.builder("incumbent.shards.owned", shards, it -> it.status().owned())
        .description("Shards that this member serves")
        .tags(tags)
        .register(registry);
    Gauge.builder("incumbent.shards.unowned", shards, it -> it.status().unowned())
        .description("Shards that no member serves")
        .tags(tags)
        .register(registry);
    TimeGauge.builder(
            "incumbent.shards.unowned.longest",
            shards,
            TimeUnit.MILLISECONDS,
            it -> (double) it.status().longestUnowned().toMillis())
        .description("How long the oldest unowned shard has been unowned")
        .tags(tags)
        .register(registry);
    FunctionCounter.builder(
            "incumbent.shards.failures", shards, it -> (double) it.status().failures())
        .description("Failures of shard work on this member")
        .tags(tags)
        .register(registry);
  }
}
