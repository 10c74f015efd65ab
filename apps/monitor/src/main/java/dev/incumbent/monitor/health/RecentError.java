package dev.incumbent.monitor.health;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.spi.Secrets;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The newest error of an election's work in the last 15 minutes, without passwords. */
public record RecentError(String text, Instant at) {
  private static final int MAX_CAUSE_LENGTH = 64;

  private static final String EXCEPTION = "(?:[A-Z][\\w$]*)?(?:Exception|Error)(?:\\$[\\w$]+)?";
  private static final String PACKAGE = "(?:[a-z][a-z0-9_]*\\.)";

  /**
   * A class or an exit code, as a whole part of the text. A class without a usual suffix needs a
   * package and must come first, because a user's name or a signed token can have the same form.
   */
  private static final Pattern TYPE =
      Pattern.compile(
          "(?:^%1$s{2,20}([A-Z][\\w$]*)|(?:^|: )%1$s{0,20}(%2$s|exit code \\d{1,3}))(?=: |;|$)"
              .formatted(PACKAGE, EXCEPTION));

  /** What precedes the innermost exception. A wrapper without a message quotes its cause. */
  private static final Pattern WRAPPERS =
      Pattern.compile(
          "(?s)^(?:.*; caused by )?(?:[\\w.$]+: (?=%s{1,20}%s(?:: |$))){0,20}"
              .formatted(PACKAGE, EXCEPTION));

  public RecentError {
    text = Secrets.mask(text);
  }

  /** Looks at the leader, at the ends of leaderships, and at the job's latest run. */
  public static Optional<RecentError> of(ElectionHealth election, Instant now) {
    return newest(
        now,
        ofLeaders(election, now),
        election.row().flatMap(JobInfo::lastRun).flatMap(RecentError::of));
  }

  /** The same without the job's latest run. */
  public static Optional<RecentError> ofLeaders(ElectionHealth election, Instant now) {
    Optional<String> current =
        election
            .leader()
            .flatMap(ServiceErrors::of)
            .or(() ->
                election
                    .view()
                    .conditions()
                    .failedPromotion()
                    .filter(_ -> election.problems().contains(ElectionHealth.Problem.BLOCKED))
                    .map(Conditions.FailedPromotion::detail));
    return newest(
        now,
        current.map(it -> new RecentError(it, now)),
        election.view().history().stream().flatMap(it -> of(it).stream()).findFirst());
  }

  private static Optional<RecentError> newest(
      Instant now, Optional<RecentError> first, Optional<RecentError> second) {
    Instant since = now.minus(ElectionHealth.FLAPPING_WINDOW);
    return Stream.concat(first.stream(), second.stream())
        .filter(it -> !it.text().isBlank() && !it.at().isBefore(since))
        .max(Comparator.comparing(RecentError::at));
  }

  private static Optional<RecentError> of(ElectionView.Past past) {
    return (past.reason() == EndReason.PROMOTION_FAILED
            ? Optional.of(past.detail())
            : ServiceErrors.of(past))
        .map(it -> new RecentError(it, Instant.ofEpochMilli(past.endedAtMillis())));
  }

  private static Optional<RecentError> of(RunRecord run) {
    return Optional.of(new RecentError(run.detail(), run.finishedAt().orElse(run.startedAt())))
        .filter(_ -> run.failures() > 0 && run.state() != RunState.SUCCEEDED)
        .filter(_ -> !run.isCancelled());
  }

  /** The innermost exception's class, the exit code, or {@code other}; nothing of a message. */
  public String type() {
    String innermost = WRAPPERS.matcher(text.replaceFirst("(?s); in \\w.*", "")).replaceFirst("");
    // Only the first, because the message follows it.
    Matcher type = TYPE.matcher(innermost);
    return type.find() ? Objects.requireNonNullElse(type.group(1), type.group(2)) : "other";
  }

  /**
   * What errors with one cause have in common: the start of the innermost message, without the
   * numbers, quoted names and SQL keywords in which they differ. It only groups errors, and is not
   * shown.
   */
  public String cause() {
    String cause =
        text.replaceAll("\\s+", " ")
            .replaceFirst("^.*, token \\d+: (could not be \\w+: )?", "")
            .replaceFirst("; in \\w+(: .*|…)?$", "")
            .replaceFirst("^.*(Exception|Error|ERROR|FATAL): |^.*\\(conn=\\d+\\) ", "")
            .replaceFirst("^\\(conn=\\d+\\) ", "")
            .replaceAll("\"[^\"]*\"|'[^']*'|\\d+|\\b(INSERT|UPDATE|DELETE)\\b", "…");
    int[] start = cause.codePoints().limit(MAX_CAUSE_LENGTH).toArray();
    return new String(start, 0, start.length).strip();
  }
}
