package dev.incumbent.quarkus.internal;

import dev.incumbent.Incumbent;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.Fence;
import dev.incumbent.locks.LockBody;
import dev.incumbent.locks.LockListener;
import dev.incumbent.locks.Locks;
import dev.incumbent.locks.NamedLock;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.System.Logger.Level;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Builds the locks of {@link ClusterLock} methods, and runs their calls. Thread-safe. */
@Singleton
final class LockMethods {
  private static final List<Class<?>> KEY_TYPES =
      List.of(
          String.class,
          Long.class,
          Integer.class,
          Short.class,
          Byte.class,
          BigInteger.class,
          UUID.class,
          long.class,
          int.class,
          short.class,
          byte.class,
          Enum.class,
          Collection.class);

  private interface MethodLock {
    @Nullable Object call(Object[] arguments, LockBody<@Nullable Object, Exception> body)
        throws Exception;
  }

  private final Map<Method, MethodLock> locks = new ConcurrentHashMap<>();

  void build(
      @Observes @Priority(ReplicaLifecycle.START - 1) Startup event,
      AnnotatedMethods methods,
      QuarkusSettings settings,
      QuarkusDatabase database,
      Incumbent incumbent,
      Instance<LockListener> listeners,
      Instance<TransactionSynchronizationRegistry> transactions) {
    Map<String, List<?>> shapes = new HashMap<>();
    methods.forEach(
        ClusterLock.class,
        it -> {
          ClusterLock declared = it.method().getAnnotation(ClusterLock.class);
          String name = settings.resolve(declared.name());
          List<String> fences = settings.resolve(declared.fences());
          int key = keyIndex(it.method());
          // A named lock does not exclude the keys of the same name.
          List<?> shape =
              List.of(key < 0, fences, settings.duration(declared.lease()), declared.wide());
          if (!shape.equals(shapes.computeIfAbsent(name, any -> shape))) {
            throw new IllegalArgumentException(
                "Another method also locks '"
                    + name
                    + "', but differs in its fences, lease or width, or in having a key. Declare both alike, or use another name.");
          }
          Locks.Builder builder =
              Locks.builder(incumbent, name)
                  .fencedBy(database.fences(fences).toArray(Fence[]::new))
                  .candidate(settings.candidate())
                  .sweep(settings.flag("locks.sweep", true))
                  .transactionCheck(() -> LeaderMethods.isInTransaction(transactions));
          listeners.forEach(builder::listener);
          settings.duration(declared.lease()).ifPresent(builder::lease);
          settings.duration(declared.maxHold()).ifPresent(builder::maxHold);
          Duration wait =
              settings
                  .duration(declared.waitFor())
                  .filter(time -> !time.isNegative())
                  .orElseThrow(
                      () ->
                          new IllegalArgumentException(
                              "waitFor is empty or negative. Use a duration such as 2s."));
          locks.put(it.method(), lock(declared.wide() ? builder.wide() : builder, key, wait));
          warnIfScheduled(it.method());
        });
  }

  private static void warnIfScheduled(Method method) {
    if (AnnotatedMethods.isScheduled(method) && !method.isAnnotationPresent(LeaderOnly.class)) {
      System.getLogger(ClusterLock.class.getName())
          .log(
              Level.WARNING,
              AnnotatedMethods.name(method)
                  + " runs on every replica, one after another. To run it once per schedule, replace @Scheduled and @ClusterLock with @ClusterJob.");
    }
  }

  /** Returns the position of the {@link LockKey} parameter, or -1. */
  static int keyIndex(Method method) {
    Parameter[] parameters = method.getParameters();
    int[] marked =
        IntStream.range(0, parameters.length)
            .filter(i -> parameters[i].isAnnotationPresent(LockKey.class))
            .toArray();
    if (marked.length == 0) {
      return -1;
    }
    Class<?> type = parameters[marked[0]].getType();
    Class<?> key = type.isArray() && type != byte[].class ? type.getComponentType() : type;
    if (marked.length > 1) {
      throw new IllegalArgumentException(
          "It has several @LockKey parameters. Pass one string for a composite key, or one collection to lock each key.");
    } else if (KEY_TYPES.stream()
        .noneMatch(it -> it.isAssignableFrom(key) || key.isAssignableFrom(it))) {
      throw new IllegalArgumentException(
          "A "
              + type.getSimpleName()
              + " cannot be a key. Use a string, an integer, a UUID or an enum.");
    }
    return marked[0];
  }

  private static MethodLock lock(Locks.Builder builder, int key, Duration wait) {
    if (key < 0) {
      NamedLock named = builder.buildNamed();
      return (arguments, body) -> named.call(wait, body);
    }
    Locks group = builder.build();
    return (arguments, body) -> group.callAll(keys(arguments[key]), wait, body);
  }

  private static Collection<?> keys(@Nullable Object key) {
    if (key != null && key.getClass().isArray() && !(key instanceof byte[])) {
      return IntStream.range(0, Array.getLength(key)).mapToObj(i -> Array.get(key, i)).toList();
    }
    return key instanceof Collection<?> several ? several : Collections.singleton(key);
  }

  /** Inside {@code LeaderInterceptor}, and outside the transaction. */
  @Interceptor
  @Priority(Interceptor.Priority.PLATFORM_BEFORE + 180)
  static final class LockInterceptor {
    private final LockMethods methods;

    LockInterceptor(LockMethods methods) {
      this.methods = methods;
    }

    @AroundInvoke
    @Nullable Object call(InvocationContext call) throws Exception {
      MethodLock lock = methods.locks.get(call.getMethod());
      if (lock == null) {
        throw LeaderMethods.rejected(
            call.getMethod(),
            "the application has not started. Call it from an observer of StartupEvent.");
      }
      AtomicBoolean hasBegun = new AtomicBoolean();
      try {
        return lock.call(
            call.getParameters(),
            held -> {
              hasBegun.set(true);
              return FencedDataSource.withFence(call::proceed);
            });
      } catch (InterruptedException e) {
        if (hasBegun.get()) {
          throw e;
        }
        Thread.currentThread().interrupt();
        String name = AnnotatedMethods.name(call.getMethod());
        throw Failure.of(
                FailureCode.UNAVAILABLE,
                name + " did not run, because the wait for its lock was interrupted.")
            .toException();
      }
    }
  }
}
