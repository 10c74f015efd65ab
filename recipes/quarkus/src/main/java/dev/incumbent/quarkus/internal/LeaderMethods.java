package dev.incumbent.quarkus.internal;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.LeadershipFrame;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.Fence;
import dev.incumbent.quarkus.LeaderOnly;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Campaigns in the elections of {@link LeaderOnly} methods, and runs their calls. Thread-safe. */
@Singleton
final class LeaderMethods {
  private final Map<Method, StandingCandidate> candidates = new ConcurrentHashMap<>();

  void campaign(
      @Observes @Priority(ReplicaLifecycle.START) Startup event,
      AnnotatedMethods methods,
      QuarkusSettings settings,
      QuarkusDatabase database,
      Incumbent incumbent) {
    Map<String, StandingCandidate> elections = new TreeMap<>();
    Map<String, List<String>> fences = new HashMap<>();
    Duration outages = settings.find("survive-outages", Duration.class).orElse(Duration.ZERO);
    methods.forEach(
        LeaderOnly.class,
        it -> {
          LeaderOnly declared = it.method().getAnnotation(LeaderOnly.class);
          String name = new ElectionName(settings.resolve(declared.value())).composed().value();
          List<String> named = settings.resolve(declared.fences());
          if (!named.equals(fences.computeIfAbsent(name, any -> named))) {
            throw new IllegalArgumentException(
                "Another method of election '"
                    + name
                    + "' names other fences. Name the same ones in both.");
          }
          LeadOptions options =
              settings.leadOptions(database.fences(named)).surviveOutages(outages);
          List<Fence> unused = options.fences(); // validates them
          candidates.put(
              it.method(),
              elections.computeIfAbsent(
                  name, any -> new StandingCandidate(incumbent, name, options)));
        });
    if (settings.campaigns()) {
      elections.values().forEach(it -> it.campaign(settings.candidate(), settings.startupWait()));
    }
  }

  Collection<StandingCandidate> candidates() {
    return candidates.values();
  }

  private @Nullable Object call(InvocationContext call, boolean isInTransaction) throws Exception {
    Method method = call.getMethod();
    StandingCandidate candidate = candidates.get(method);
    if (candidate == null) {
      throw rejected(
          method, "the application has not started. Call it from an observer of StartupEvent.");
    }
    Optional<Leadership> caller = LeadershipFrame.findBeyondLocks();
    if (caller
        .filter(it -> it.election().composed().value().equals(candidate.election()))
        .isPresent()) {
      // Even after the stop signal, so that work that has begun can finish as a whole.
      caller.get().requireValid();
      return call.proceed();
    }
    if (caller.filter(it -> it.election().value().startsWith("job/")).isPresent()) {
      throw rejected(
          method,
          "its caller is a job, which can run on any replica. Call a method without @LeaderOnly.");
    }
    if (isInTransaction) {
      // Hibernate would flush the method's writes at the commit, without the leadership.
      throw rejected(
          method,
          "its caller's transaction would commit unfenced. Put @LeaderOnly on the method that begins the transaction.");
    }
    return callAsLeader(call, candidate, caller.isPresent());
  }

  private static @Nullable Object callAsLeader(
      InvocationContext call, StandingCandidate candidate, boolean isFromOtherElection)
      throws Exception {
    Method method = call.getMethod();
    Optional<Leadership> leadership = candidate.awaitLeadership();
    AtomicBoolean hasBegun = new AtomicBoolean();
    try {
      if (leadership.isPresent()) {
        return leadership
            .get()
            .call(
                () -> {
                  hasBegun.set(true);
                  return FencedDataSource.withFence(call::proceed);
                });
      }
    } catch (LeadershipLostException e) {
      if (hasBegun.get()) {
        throw e;
      }
    }
    // Quarkus requires a @Scheduled method that is not asynchronous to be void too.
    if (method.getReturnType() != void.class) {
      throw rejected(
          method,
          "this replica does not lead '%s'. Call it on the leader, or make it void so that other replicas skip it."
              .formatted(candidate.election()));
    }
    candidate.skipped(AnnotatedMethods.name(method), isFromOtherElection);
    return null;
  }

  static RuntimeException rejected(Method method, String why) {
    return Failure.of(
            FailureCode.REJECTED, AnnotatedMethods.name(method) + " did not run, because " + why)
        .toException();
  }

  /** Also after the transaction's end, while a {@code Transactional} method would still join it. */
  static boolean isInTransaction(Instance<TransactionSynchronizationRegistry> transactions) {
    return transactions.isResolvable()
        && transactions.get().getTransactionStatus() != Status.STATUS_NO_TRANSACTION;
  }

  /** Quarkus checks security at 150, and begins transactions at 200. */
  @Interceptor
  @Priority(Interceptor.Priority.PLATFORM_BEFORE + 170)
  static final class LeaderInterceptor {
    private final LeaderMethods methods;
    private final Instance<TransactionSynchronizationRegistry> transactions;

    LeaderInterceptor(
        LeaderMethods methods, Instance<TransactionSynchronizationRegistry> transactions) {
      this.methods = methods;
      this.transactions = transactions;
    }

    @AroundInvoke
    @Nullable Object call(InvocationContext call) throws Exception {
      return methods.call(call, isInTransaction(transactions));
    }
  }
}
