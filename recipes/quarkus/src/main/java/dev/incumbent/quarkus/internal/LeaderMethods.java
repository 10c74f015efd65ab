package dev.incumbent.quarkus.internal;

import static dev.incumbent.error.FailureCode.REJECTED;
import static dev.incumbent.quarkus.internal.AnnotatedMethods.notRun;
import static dev.incumbent.quarkus.internal.QuarkusSettings.require;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.LeadershipFrame;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.quarkus.LeaderOnly;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Campaigns in the elections of {@link LeaderOnly} methods, and runs their calls. Thread-safe. */
@Singleton
final class LeaderMethods {
  private static final String FROM_JOB =
      "its caller is a job, which can run on any replica. Call a method without @LeaderOnly.";
  private static final String IN_TRANSACTION =
      "its caller's transaction would commit unfenced. Put @LeaderOnly on the method that begins the transaction.";
  private static final String FROM_OTHER =
      "the work of another election called it, and this replica does not lead '%s'. Use one election for both, or call a method without @LeaderOnly.";
  private static final String ON_STANDBY =
      "this replica does not lead '%s'. Call it on the leader, or make it void so that other replicas skip it.";

  final Map<Method, StandingCandidate> candidates = new ConcurrentHashMap<>();

  void campaign(
      @Observes @Priority(ReplicaLifecycle.START) Startup event,
      AnnotatedMethods methods,
      QuarkusSettings settings,
      QuarkusDatabase database,
      Incumbent incumbent) {
    Map<ElectionName, StandingCandidate> elections = new HashMap<>();
    Map<ElectionName, List<String>> fences = new HashMap<>();
    Duration outages = settings.find("survive-outages", Duration.class).orElse(Duration.ZERO);
    methods.forEach(
        LeaderOnly.class,
        it -> {
          LeaderOnly declared = it.method().getAnnotation(LeaderOnly.class);
          ElectionName name = new ElectionName(settings.resolve(declared.value())).composed();
          require(
              !name.value().contains("#{"),
              "#{...} is not evaluated. Use a property placeholder, ${...}. That renames the election, so stop all replicas before you deploy it.");
          List<String> own = settings.resolve(declared.fences());
          require(
              own.equals(fences.computeIfAbsent(name, any -> own)),
              "Another method of its election names other fences. Name the same ones in both.");
          LeadOptions options = settings.leadOptions(database.fences(own)).surviveOutages(outages);
          var _ = options.fences(); // validates the options
          elections.computeIfAbsent(name, any -> new StandingCandidate(incumbent, name, options));
          candidates.put(it.method(), elections.get(name));
        });
    if (settings.campaigns()) {
      elections.values().forEach(it -> it.campaign(settings.candidate(), settings.startupWait()));
    }
  }

  /** Whether the leader gets a call of its own, or the caller does not know the method. */
  static boolean mayBeSkipped(Method method) {
    return AnnotatedMethods.has(method, "Schedule[ds]")
        || method.getAnnotation(LeaderOnly.class).broadcast()
        || Stream.of(method.getParameters())
            .anyMatch(it ->
                it.isAnnotationPresent(Observes.class)
                    || it.isAnnotationPresent(ObservesAsync.class));
  }

  /** Quarkus checks security at 150, and begins transactions at 200. */
  @Interceptor
  @Priority(Interceptor.Priority.PLATFORM_BEFORE + 170)
  static final class LeaderInterceptor {
    private final RequestSessions sessions = new RequestSessions();
    @Inject LeaderMethods methods;
    @Inject Instance<TransactionSynchronizationRegistry> transactions;

    @AroundInvoke
    @Nullable Object call(InvocationContext call) throws Exception {
      Method method = call.getMethod();
      StandingCandidate candidate = AnnotatedMethods.prepared(methods.candidates, method);
      Optional<Leadership> caller = LeadershipFrame.findBeyondLocks();
      InterceptedBody body = new InterceptedBody(call);
      if (caller.isPresent() && caller.get().election().composed().equals(candidate.election)) {
        // Even after the stop signal, so that work that has begun can finish as a whole.
        caller.get().requireValid();
        return body.run(caller.get());
      } else if (caller.isPresent() && ElectionKind.of(caller.get().election()).isJob()) {
        throw notRun(REJECTED, method, FROM_JOB);
      } else if (AnnotatedMethods.isInTransaction(transactions)) {
        // Hibernate would flush the method's writes at the commit, without the leadership.
        throw notRun(REJECTED, method, IN_TRANSACTION);
      }
      Optional<Leadership> leadership = candidate.awaitLeadership();
      try {
        if (leadership.isPresent()) {
          return leadership.get().call(() -> sessions.run(body, leadership.get()));
        }
      } catch (LeadershipLostException e) {
        if (body.hasBegun) {
          throw e;
        }
      }
      // Quarkus requires a @Scheduled method that is not asynchronous to be void too.
      if (method.getReturnType() != void.class) {
        throw notRun(REJECTED, method, ON_STANDBY.formatted(candidate.election));
      }
      if (caller.isPresent() && !mayBeSkipped(method)) {
        throw notRun(REJECTED, method, FROM_OTHER.formatted(candidate.election));
      }
      candidate.skipped(AnnotatedMethods.name(method), caller.isPresent());
      return null;
    }
  }
}
