package dev.incumbent.spring.internal.shards;

import static org.springframework.core.annotation.AnnotatedElementUtils.hasAnnotation;

import dev.incumbent.shards.Shard;
import dev.incumbent.shards.ShardHook;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.PerShard;
import dev.incumbent.spring.ShardListener;
import dev.incumbent.spring.internal.BeanMethods;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.logging.Logger;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.log.LogAccessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Connects each {@link ShardListener} to its group. The listeners are created after the groups,
 * because they may inject them.
 */
public final class ShardListeners implements SmartInitializingSingleton {
  private final SingletonSupplier<Map<String, ShardListener>> byGroup;

  /** An application without listeners gets no hooks, and its shards open as soon as elected. */
  private final boolean isDeclared;

  public ShardListeners(ListableBeanFactory beans, Set<String> groups) {
    isDeclared = beans.getBeanNamesForType(ShardListener.class, true, false).length > 0;
    byGroup = SingletonSupplier.of(() -> resolve(beans, groups));
  }

  public void applyTo(Shards.Builder builder, String group) {
    if (isDeclared) {
      builder.onOpen(hook(group, it -> it::onOpen)).onClose(hook(group, it -> s -> close(it, s)));
    }
  }

  private ShardHook hook(String group, Function<ShardListener, ShardHook> method) {
    return shard -> {
      ShardListener listener = byGroup.obtain().get(group);
      if (listener != null) {
        method.apply(listener).run(shard);
      }
    };
  }

  /**
   * The group logs a failure through {@code java.util.logging}, whose handlers the JVM removes at
   * SIGTERM. That is when most shards close, so Spring's own log then reports the loss. After a
   * lost lease, a failure is expected, because the fence rejects the hook's writes.
   */
  public static void close(ShardListener listener, Shard shard) throws Exception {
    try {
      listener.onClose(shard);
    } catch (Exception | Error e) {
      if (Logger.getLogger("").getHandlers().length == 0
          && !shard.leadership().remaining().isZero()) {
        String lost = "onClose of shard %s of '%s' failed. What it has not stored is lost.";
        new LogAccessor(Shards.class).error(e, lost.formatted(shard.number(), listener.group()));
      }
      throw e;
    }
  }

  @Override
  public void afterSingletonsInstantiated() {
    var _ = byGroup.obtain();
  }

  private Map<String, ShardListener> resolve(ListableBeanFactory beans, Set<String> groups) {
    Map<String, ShardListener> found = new HashMap<>();
    for (var bean : beans.getBeansOfType(ShardListener.class, true, false).entrySet()) {
      String name = bean.getKey();
      String group = bean.getValue().group();
      if (group == null && BeanMethods.isMock(bean.getValue())) {
        continue;
      }
      require(isDeclared, name, "was found too late. Return that type from its @Bean method");
      require(
          groups.contains(group),
          name,
          "names the unknown group '%s'. Set incumbent.shards.%s.count".formatted(group, group));
      require(
          found.put(group, bean.getValue()) == null,
          name,
          "is the second one of the group '" + group + "'. Keep one, and call the other from it");
      for (String hook : List.of("onOpen", "onClose")) {
        Class<?> type = AopUtils.getTargetClass(bean.getValue());
        require(
            runsOnce(ClassUtils.getMethod(type, hook, Shard.class)),
            name,
            "must finish " + hook + " for one shard. Remove @Async, @PerShard and @LeaderOnly");
      }
    }
    return found;
  }

  private static boolean runsOnce(Method hook) {
    return !BeanMethods.isAsync(hook)
        && !hasAnnotation(hook, PerShard.class)
        && !hasAnnotation(hook, LeaderOnly.class);
  }

  private static void require(boolean isRight, String bean, String problem) {
    if (!isRight) {
      throw new IllegalStateException("ShardListener '" + bean + "' " + problem + ".");
    }
  }
}
