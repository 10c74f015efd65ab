package dev.incumbent.spring.internal.jobs;

import java.time.Duration;
import java.util.List;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code incumbent.jobs}. {@link dev.incumbent.jobs.Jobs.Builder} describes
 * them.
 *
 * @param maxConcurrentRuns by default the pool's original size minus 6, but at least 1 and at most
 *     10. With a queued job, half of that difference if that is more than 4
 * @param application by default {@code spring.application.name}
 */
@ConfigurationProperties("incumbent.jobs")
@ApiStatus.Internal
public record ClusterJobProperties(
    @DefaultValue("true") boolean cronEnabled,
    @DefaultValue("1s") Duration pollInterval,
    @Nullable Integer maxConcurrentRuns,
    @DefaultValue("100") int historySize,
    @DefaultValue("20s") Duration shutdownTimeout,
    @DefaultValue("64") int maxElectedAhead,
    @Nullable String application,
    @DefaultValue List<String> takesOverFrom,
    @DefaultValue("false") boolean secondary) {}
