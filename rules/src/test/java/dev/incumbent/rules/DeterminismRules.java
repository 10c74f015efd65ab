package dev.incumbent.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static dev.incumbent.rules.Classes.haveNo;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import dev.incumbent.rules.Layout.Module;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the API and core may not do, so that one seed gives one run: read a clock, draw randomness
 * of its own, iterate in hash order, start or wait for a thread, do I/O, write a log.
 *
 * <p>The rule covers all of the API and of core but {@link #HOSTS}: a new package is deterministic
 * unless it is named there, not the other way round.
 */
final class DeterminismRules {
  /** Classes that touch the real world for the rest; each with its reason. */
  static final List<String> HOSTS =
      List.of(
          // Those who write this machine's name and those who compare it must mean the same.
          "dev.incumbent.spi.ThisHost",
          // Adapters read password files with it: nothing in core does.
          "dev.incumbent.spi.Secrets",
          // Adapters follow rotated files with it: nothing in core does.
          "dev.incumbent.spi.Reloading",
          // The JDBC adapters time their connection attempts with it: nothing in core does.
          "dev.incumbent.spi.internal.JdbcHosts",
          // Fences extend it and time their own requests: nothing in core does.
          "dev.incumbent.fencing.CompareAndSetFence",
          // The user's work waits, on the user's thread: nothing in core calls it.
          "dev.incumbent.election.AsyncLeaderTask",
          // A queued job's threads wait for its stop signal: nothing in core has one.
          "dev.incumbent.election.internal.AttemptLeadership",
          // A user's thread has it: nothing in core asks.
          "dev.incumbent.election.CurrentLeadership",
          // The thread-local behind that class.
          "dev.incumbent.election.internal.lineage.LeadershipFrame",
          // What a user's task remembers, and the wait for it: nothing in core has tasks.
          "dev.incumbent.election.internal.lineage.Lineage",
          "dev.incumbent.election.internal.lineage.StartedTasks",
          "dev.incumbent.election.internal.lineage.Submission",
          "dev.incumbent.election.internal.lineage.FenceOptOut",
          "dev.incumbent.election.internal.lineage.ParallelStreams",
          "dev.incumbent.election.internal.lineage.LineageScope",
          "dev.incumbent.election.internal.lineage.CommitCallbacks",
          "dev.incumbent.election.internal.lineage.BeanCreation",
          // It reads another library's thread-local for locks and fences: nothing in core asks.
          "dev.incumbent.fencing.internal.DsTransactions",
          // The JDBC fence reports to a job's runner through them: nothing in core does.
          "dev.incumbent.fencing.internal.EarlyEnds",
          "dev.incumbent.fencing.internal.FencedCommits",
          "dev.incumbent.fencing.internal.SecondConnections",
          // Fences report to a bound listener's container through it: nothing in core does.
          "dev.incumbent.fencing.internal.RejectedWrites",
          "dev.incumbent.fencing.internal.LocalSettings",
          // Fences and the starter report other libraries through it: nothing in core does.
          "dev.incumbent.fencing.internal.MissingHooks",
          // It passes the user's tasks to the user's executor: nothing in core has one.
          "dev.incumbent.election.Leadership");

  /** The decisions of the job scheduler, which the simulation runs. */
  static final List<String> JOB_DECISIONS =
      Stream.of(
              "internal.schedule.JobCursor",
              "internal.polling.JobDispatcher",
              "internal.polling.JobLoad",
              "internal.queue.QueueDispatcher",
              "internal.queue.QueuePlan",
              "internal.queue.QueueRow",
              "internal.schedule.JobPlan",
              "internal.schedule.JobRow",
              "internal.schedule.JobTimeline",
              "internal.schedule.ScheduleChanges",
              "internal.schedule.ScheduleConflict",
              "internal.schedule.ScheduleWriteBack",
              "internal.schedule.SecondaryDelay")
          .map(name -> "dev.incumbent.jobs." + name)
          .toList();

  private DeterminismRules() {}

  static ArchRule areDeterministic(List<String> types) {
    return classes()
        .that(
            DescribedPredicate.<JavaClass>describe(
                "are " + types, type -> types.contains(outermost(type).getName())))
        .should(haveNo("source of nondeterminism", DeterminismRules::faults));
  }

  static ArchRule coreIsDeterministic(Layout layout, List<String> hosts) {
    DescribedPredicate<JavaClass> pure =
        DescribedPredicate.describe(
            "are none of " + hosts, type -> !hosts.contains(outermost(type).getName()));
    return classes()
        .that(layout.in(EnumSet.of(Module.API, Module.CORE)).and(pure))
        .should(haveNo("source of nondeterminism", DeterminismRules::faults));
  }

  private static Stream<String> faults(JavaClass type) {
    return Stream.of(bannedTypes(type), bannedCalls(type), synchronizedMethods(type))
        .flatMap(faults -> faults);
  }

  private static Stream<String> bannedTypes(JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream()
        .filter(dependency ->
            DeterminismBans.bansType(dependency.getTargetClass().getBaseComponentType().getName()))
        .map(Dependency::getDescription);
  }

  private static Stream<String> bannedCalls(JavaClass type) {
    return type.getCodeUnitAccessesFromSelf().stream()
        .filter(DeterminismRules::isBanned)
        .map(JavaCodeUnitAccess::getDescription);
  }

  private static boolean isBanned(JavaCodeUnitAccess<?> access) {
    return DeterminismBans.bansCall(
        access.getTargetOwner().getName(),
        access.getTarget().getName(),
        access.getTarget().getRawParameterTypes().size());
  }

  private static Stream<String> synchronizedMethods(JavaClass type) {
    return type.getMethods().stream()
        .filter(method -> method.getModifiers().contains(JavaModifier.SYNCHRONIZED))
        .map(method -> method.getDescription() + " is synchronized");
  }

  private static JavaClass outermost(JavaClass type) {
    return type.getEnclosingClass().map(DeterminismRules::outermost).orElse(type);
  }
}
