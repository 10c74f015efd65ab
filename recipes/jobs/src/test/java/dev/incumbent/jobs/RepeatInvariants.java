package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.schedule.RepeatRule;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks in a {@link JobSimulation} that a lasting effect is repeated only where J-1 and J-3 allow
 * it, and that no run is dropped which they repeat. It knows what each attempt really did.
 */
final class RepeatInvariants {
  /** What the job declares, apart from its policy for unknown outcomes. */
  enum Setting {
    NONE,
    ONE_ATTEMPT,
    FIVE_ATTEMPTS,
    BACKOFF;

    JobDefinition applyTo(JobDefinition job) {
      return switch (this) {
        case NONE -> job;
        case ONE_ATTEMPT -> job.maxAttempts(1);
        case FIVE_ATTEMPTS -> job.maxAttempts(5);
        case BACKOFF -> job.backoff(Duration.ofSeconds(10));
      };
    }
  }

  /** The situations that have occurred. */
  final Set<String> seen = new TreeSet<>();

  private final boolean transactional;
  private final Setting setting;
  private final UnknownOutcome policy;

  /** The runs with a lasting effect that nothing has allowed to repeat. */
  private final Set<Long> unrepeatable = new HashSet<>();

  RepeatInvariants(boolean transactional, Setting setting, UnknownOutcome policy) {
    this.transactional = transactional;
    this.setting = setting;
    this.policy = policy;
  }

  void codeRuns(RunRecord run, boolean commitsSeparately) {
    if (unrepeatable.contains(run.number())) {
      throw new AssertionError("J-1, J-3: run %s repeats a lasting effect".formatted(run.number()));
    }
    if (!transactional || commitsSeparately) {
      unrepeatable.add(run.number());
    }
  }

  /** A leader has found an attempt without a result. */
  void tookOver(RunRecord result, boolean isReleased) {
    if (!transactional) {
      unrepeatable.add(result.number());
    }
    decided(result, "crash", transactional || isSafeAfterCut(), true, isReleased);
  }

  /** A runner has recorded its own attempt. */
  void recorded(RunRecord result, End end, boolean isReleased) {
    boolean hasEffect = unrepeatable.contains(result.number());
    boolean isTimeoutUnknown = end == End.TIMED_OUT && policy == UnknownOutcome.SKIP;
    boolean isFailure = end == End.FAILED || end == End.TIMED_OUT;
    boolean isAllowed;
    if (end == End.NOT_STARTED || isTimeoutUnknown) {
      isAllowed = !isTimeoutUnknown;
    } else if (transactional) {
      isAllowed = !hasEffect || setting == Setting.FIVE_ATTEMPTS;
    } else if (isFailure) {
      isAllowed =
          setting == Setting.FIVE_ATTEMPTS
              || (setting == Setting.BACKOFF && policy != UnknownOutcome.SKIP);
    } else {
      isAllowed =
          isSafeAfterCut() || (end == End.STOPPED_AT_SIGNAL && policy != UnknownOutcome.SKIP);
    }
    decided(result, end.name(), isAllowed, !isFailure, isReleased);
  }

  private boolean isSafeAfterCut() {
    boolean asks = setting == Setting.FIVE_ATTEMPTS || setting == Setting.BACKOFF;
    return policy == UnknownOutcome.RUN_AGAIN || (asks && policy != UnknownOutcome.SKIP);
  }

  private void decided(
      RunRecord result,
      String after,
      boolean isAllowed,
      boolean isInterruption,
      boolean isReleased) {
    // The release repeats every interruption, unless the job skips it.
    if (isAllowed || (isReleased && isInterruption && policy != UnknownOutcome.SKIP)) {
      unrepeatable.remove(result.number());
    }
    boolean isOwed =
        isAllowed
            && isInterruption
            && result.attempts() - result.failures() < RepeatRule.MAX_INTERRUPTIONS;
    if (isOwed && !isReleased && result.state() != RunState.RETRYING) {
      throw new AssertionError("J-3: run %s is dropped after %s".formatted(result.number(), after));
    }
    if (setting == Setting.NONE && policy == UnknownOutcome.RUN_AGAIN_IF_SAFE) {
      String job = transactional ? "transactional" : "plain";
      seen.add("%s %s %s %s".formatted(isReleased ? "old" : "new", job, after, result.state()));
    }
  }
}
