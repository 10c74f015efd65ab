package dev.incumbent.quarkus.internal;

import static dev.incumbent.quarkus.internal.AnnotatedMethods.notRun;
import static dev.incumbent.quarkus.internal.QuarkusSettings.require;

import dev.incumbent.Incumbent;
import dev.incumbent.election.internal.ValueClasses;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Fence;
import dev.incumbent.locks.LockBody;
import dev.incumbent.locks.LockListener;
import dev.incumbent.locks.Locks;
import dev.incumbent.locks.NamedLock;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LockKey;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Builds the locks of {@link ClusterLock} methods, and runs their calls. Thread-safe. */
@Singleton
final class LockMethods {
  private static final String KEY_TYPES =
      "(?i)byte|short|int|(big)?integer|long|string|uuid|object";
  private static final String ON_EVERY_REPLICA =
      "%s runs on every replica, one after another. To run it once per schedule, replace @Scheduled and @ClusterLock with @ClusterJob.";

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
      CallerTransactions transactions) {
    Map<String, List<?>> shapes = new HashMap<>();
    methods.forEach(
        ClusterLock.class,
        it -> {
          ClusterLock declared = it.method().getAnnotation(ClusterLock.class);
          String name = settings.resolve(declared.name());
          List<String> fences = settings.resolve(declared.fences());
          int key = keyIndex(it.method());
          // A named lock does not exclude the keys of the same name.
          Optional<Duration> lease = settings.duration(declared.lease());
          List<?> shape = List.of(key < 0, fences, lease, declared.wide());
          require(
              shape.equals(shapes.computeIfAbsent(name, _ -> shape)),
              "Another method has a lock of this name, but differs in its fences, lease or width, or in having a key. Declare both alike, or use another name.");
          Locks.Builder builder =
              Locks.builder(incumbent, name)
                  .fencedBy(database.fences(fences).toArray(Fence[]::new))
                  .candidate(settings.candidate())
                  .sweep(settings.flag("locks.sweep", true))
                  .transactionCheck(transactions::wouldCommitUnfenced);
          listeners.forEach(builder::listener);
          builder.listener(new RequestSessions());
          lease.ifPresent(builder::lease);
          settings.duration(declared.maxHold()).ifPresent(builder::maxHold);
          Duration wait = settings.duration(declared.waitFor()).orElse(Duration.ofSeconds(-1));
          require(!wait.isNegative(), "waitFor is empty or negative. Use a duration such as 2s.");
          locks.put(it.method(), lock(declared.wide() ? builder.wide() : builder, key, wait));
          warnIfScheduled(it.method());
        });
  }

  private static void warnIfScheduled(Method method) {
    if (AnnotatedMethods.has(method, "Schedule[ds]")
        && !AnnotatedMethods.has(method, "LeaderOnly")) {
      Logger log = System.getLogger(ClusterLock.class.getName());
      log.log(Level.WARNING, ON_EVERY_REPLICA.formatted(AnnotatedMethods.name(method)));
    }
  }

  /** Returns the position of the {@link LockKey} parameter, or -1. */
  static int keyIndex(Method method) {
    int index = -1;
    for (int i = 0; i < method.getParameterCount(); i++) {
      if (method.getParameters()[i].isAnnotationPresent(LockKey.class)) {
        require(
            index < 0,
            "It has several @LockKey parameters. Pass one string for a composite key, or one collection to lock each key.");
        Class<?> type = method.getParameterTypes()[i];
        Class<?> key = type.isArray() && type != byte[].class ? type.getComponentType() : type;
        // Only the value shows whether an interface, such as a collection, holds keys.
        boolean isOpen =
            key.isInterface()
                || Collection.class.isAssignableFrom(key)
                || ValueClasses.isValueClass(key);
        require(
            isOpen || Enum.class.isAssignableFrom(key) || key.getSimpleName().matches(KEY_TYPES),
            type.getSimpleName()
                + " cannot be a key. Use a string, an integer, a UUID or an enum.");
        index = i;
      }
    }
    return index;
  }

  private static MethodLock lock(Locks.Builder builder, int key, Duration wait) {
    if (key < 0) {
      NamedLock named = builder.buildNamed();
      return (_, body) -> named.call(wait, body);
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
    @Inject LockMethods methods;

    @AroundInvoke
    @SuppressWarnings("NullAway") // It ignores that the body's type argument is nullable.
    @Nullable Object call(InvocationContext call) throws Exception {
      MethodLock lock = AnnotatedMethods.prepared(methods.locks, call.getMethod());
      InterceptedBody body = new InterceptedBody(call);
      try {
        return lock.call(call.getParameters(), body);
      } catch (InterruptedException e) {
        if (body.hasBegun) {
          throw e;
        }
        Thread.currentThread().interrupt();
        throw notRun(FailureCode.UNAVAILABLE, call.getMethod(), "its wait was interrupted.");
      }
    }
  }
}
