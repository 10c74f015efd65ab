package dev.incumbent.micrometer;

import dev.incumbent.spi.Counters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the stale writes that a fence has rejected (S-3), as the meter {@value #NAME}.
 *
 * <pre>{@code
 * RefusedWrites refused = new RefusedWrites();
 * DataSource dataSource = FencedDataSource.builder(pool).counters(refused).build();
 * refused.bindTo(registry);
 * }</pre>
 *
 * <p>Threads: thread-safe.
 */
public final class RefusedWrites implements Counters, MeterBinder {
  /** The name of the counter, which has no tags. */
  public static final String NAME = "incumbent.stale.writes.refused";

  /** The name under which the built-in fences count rejected writes. */
  private static final String COUNTED_AS = "writes.stale.refused";

  private final LongAdder refused = new LongAdder();

  @Override
  public void add(String name, long amount) {
    if (name.equals(COUNTED_AS)) {
      refused.add(amount);
    }
  }

  @Override
  public void set(String name, long value) {}

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionCounter.builder(NAME, refused, LongAdder::doubleValue)
        .description("Writes that a fence rejected because their token was stale")
        .register(registry);
  }
}
