package dev.incumbent.spring.internal.leader;

import dev.incumbent.internal.Misuses;
import dev.incumbent.internal.leader.LeaderOnlyMethod;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.internal.leader.SpringScheduler.QualifiedTask;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/**
 * Warns if the scheduled methods of several elections or shard groups share one thread. The first
 * replica usually leads them all, so one long call then stops the others on every replica.
 *
 * <p>It extends Spring's router only to find each method's scheduler by the same rules.
 */
public final class SharedSchedulers extends TaskSchedulerRouter {
  private static final String WARNING =
      "The scheduled methods of %s share one thread, and one replica can lead them all. One long call then stops the others on every replica. %s";

  private SharedSchedulers() {}

  public static void check(
      TaskScheduler configured, List<LeaderOnlyMethod> methods, BeanFactory beans, Misuses log) {
    SharedSchedulers router = new SharedSchedulers();
    router.setBeanFactory(beans);
    MultiValueMap<TaskScheduler, LeaderOnlyMethod> shared = new LinkedMultiValueMap<>();
    try {
      for (LeaderOnlyMethod method : methods) {
        if (method.schedule() == Schedule.ON) {
          shared.add(router.resolve(configured, method), method);
        }
      }
      shared.forEach((scheduler, its) -> check(scheduler, its, log));
    } catch (RuntimeException e) {
      // Spring reports a missing scheduler itself, and a subclass may not expose its pool.
      System.getLogger(LeaderOnly.class.getName()).log(Level.DEBUG, "Cannot check a scheduler", e);
    } finally {
      router.destroy();
    }
  }

  private TaskScheduler resolve(TaskScheduler configured, LeaderOnlyMethod method) {
    return configured instanceof TaskSchedulerRouter
        ? determineTargetScheduler(new QualifiedTask(method.scheduler(), () -> {}))
        : configured;
  }

  private static void check(TaskScheduler scheduler, List<LeaderOnlyMethod> methods, Misuses log) {
    if (scheduler instanceof SimpleAsyncTaskScheduler) {
      warn(
          methods.stream().filter(it -> it.timing().hasFixedDelay()).toList(),
          "This scheduler runs all fixedDelay methods on one thread, and ignores spring.task.scheduling.pool.size. Declare a ThreadPoolTaskScheduler bean with a thread for each method.",
          log);
    } else if (hasOneThread(scheduler)) {
      warn(
          methods,
          "Set spring.task.scheduling.pool.size, or the size of your own scheduler, to at least "
              + methods.size()
              + ".",
          log);
    }
  }

  private static boolean hasOneThread(TaskScheduler scheduler) {
    if (scheduler instanceof ThreadPoolTaskScheduler pool) {
      return pool.getScheduledThreadPoolExecutor().getCorePoolSize() == 1;
    }
    return scheduler instanceof ConcurrentTaskScheduler wrapper
        && wrapper.getConcurrentExecutor() instanceof ThreadPoolExecutor pool
        && pool.getCorePoolSize() <= 1;
  }

  private static void warn(List<LeaderOnlyMethod> methods, String remedy, Misuses log) {
    List<String> names =
        methods.stream().map(it -> "'" + it.election() + "'").distinct().sorted().toList();
    if (names.size() > 1 && !methods.stream().allMatch(it -> it.timing().isAsync())) {
      log.warnOnce(WARNING.formatted(String.join(", ", names), remedy));
    }
  }
}
