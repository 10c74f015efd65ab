package dev.incumbent.spring.internal.jobs;

import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.Map;
import org.slf4j.MDC;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ClassUtils;

/**
 * Runs each attempt of a job in the observation that Spring gives a {@code @Scheduled} method, and
 * puts the job, instant and attempt into that and into the MDC.
 */
record ClusterJobObservation(ObservationRegistry registry, Object bean, Method method) {
  private static final boolean HAS_MDC =
      ClassUtils.isPresent("org.slf4j.MDC", ClusterJobObservation.class.getClassLoader());

  JobTask around(JobTask task) {
    return run -> {
      Map<String, String> keys = keys(run);
      ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(bean, method);
      Observation observation =
          ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION.observation(
              null, new DefaultScheduledTaskObservationConvention(), () -> context, registry);
      // Not as tags: the timer is shared with @Scheduled, and Prometheus requires the same tags.
      keys.forEach(observation::highCardinalityKeyValue);
      try {
        if (HAS_MDC) {
          keys.forEach(MDC::put);
        }
        observation.<Exception>observeChecked(() -> {
          task.run(run);
          context.setComplete(true);
        });
      } finally {
        if (HAS_MDC) {
          keys.keySet().forEach(MDC::remove);
        }
      }
    };
  }

  private static Map<String, String> keys(JobRun run) {
    return Map.of(
        "job.name", run.job(),
        "job.instant", run.scheduledFor().toString(),
        "job.attempt", Integer.toString(run.attempt()));
  }
}
