package dev.incumbent.periodic;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.periodic.JobStatus.FailedRuns;
import dev.incumbent.periodic.PeriodicRun.Result;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link JobStatus} as one line of text. It is stored at the end of a leadership's detail, and in
 * the metadata of a candidate that has none of its own.
 *
 * <pre>
 * [job every=86400000 at=02:00,Europe/Berlin ok=1767232800412,5210,0,db1/811
 *      bad=1767319200377,95,77,FAILED, tries=1,1767319200101]
 * </pre>
 *
 * <p>Times and durations are milliseconds. A run is its start, duration, exit code, result (in
 * {@code bad} only) and host. An empty host means the leadership that wrote the record, and {@code
 * ?} an unknown one. Unknown fields are ignored, and so is a malformed record.
 *
 * <p>A cron schedule is {@code cron=START,ZONE,EXPRESSION} instead of {@code every}, with the start
 * in seconds and underscores for spaces. A reader without a {@link CronParser} sees no schedule.
 *
 * <p>The record of an occasional lock starts with {@code lock=1}, and has no schedule. That of
 * other work that has returned by itself, successfully, starts with {@code finished=1}.
 */
public final class JobRecord {
  /** Of the 255 bytes of a detail, the rest is left to the reason for the end. */
  private static final int MAX_BYTES = 220;

  /** The longest cron expression and zone id, together, that leave room for the runs. */
  public static final int MAX_CRON_LENGTH = 72;

  /** Follows a cron schedule that is adjusted for daylight saving time, and uses its room. */
  public static final String DST_FIELD = " dst=1";

  private static final int MAX_HOST_BYTES = 64;
  private static final String UNKNOWN_HOST = "?";
  private static final String LOCK = "[job lock=1";
  private static final String FINISHED = "[job finished=1";
  private static final Pattern RECORD = Pattern.compile("(?:^| )\\[job ([^\\[\\]]*)\\]$");

  /** Reads the cron expression of a record. */
  public interface CronParser {
    /** Ignores cron schedules. */
    CronParser NONE = (_, _, _, _) -> Optional.empty();

    /** Returns empty if the expression is not understood. */
    Optional<JobSchedule.Cron> parse(
        String expression, ZoneId zone, boolean adjustedForDst, Instant start);
  }

  /** Reads the cron schedule in a record's fields. */
  private interface CronReader extends Function<Map<String, String[]>, Optional<JobSchedule>> {}

  private JobRecord() {}

  /**
   * The record for the end of a leadership.
   *
   * @param before the status when the leadership started: any other run is its own
   */
  public static String detail(JobStatus status, JobStatus before) {
    String text = write(status, before, MAX_HOST_BYTES, "");
    for (int hostBytes = MAX_HOST_BYTES; length(text) > MAX_BYTES && hostBytes > 4; ) {
      hostBytes -= 4;
      text = write(status, before, hostBytes, "");
    }
    return text;
  }

  /** Metadata that names a candidate's schedule. */
  public static Bytes metadata(JobSchedule schedule) {
    return Bytes.utf8("[job" + fields(schedule) + "]");
  }

  /** Metadata with the runs of a leadership that continues after them. */
  public static Bytes metadata(JobStatus status, JobStatus before, FencingToken token) {
    return Bytes.utf8(write(status, before, MAX_HOST_BYTES, " token=" + token.value()));
  }

  /** Metadata that marks an election as an occasional lock. */
  public static Bytes lockMetadata() {
    return Bytes.utf8(LOCK + "]");
  }

  /** The same {@linkplain #detail record}, for an occasional lock. */
  public static String asLock(String record) {
    return LOCK + record.substring("[job".length());
  }

  /** Adds to the end's note that the work has finished, and needs no successor. */
  public static void annotateFinished(Leadership leadership) {
    String note = leadership.endNote();
    boolean hasRecord = RECORD.matcher(note).find();
    leadership.annotateEnd(
        hasRecord ? note.replace("[job", FINISHED) : (note + " " + FINISHED + "]").strip());
  }

  /**
   * Reads the status from an election. Each record repeats the status before it, so the history can
   * forget old ends. A crashed host leaves no record, and old stored ends have none; those runs are
   * derived from the end reason and from the last completed run.
   */
  public static JobStatus statusOf(ElectionView view) {
    return statusOf(view, CronParser.NONE, JobStatus.NONE);
  }

  /**
   * Reads the status from an election, including a cron schedule.
   *
   * @param earlier a status from the same parser, whose schedule is not parsed again
   */
  public static JobStatus statusOf(ElectionView view, CronParser parser, JobStatus earlier) {
    // Every record repeats the schedule, which takes far longer to parse than the rest.
    Map<String, Optional<JobSchedule>> parsed = new HashMap<>();
    earlier.schedule().ifPresent(it -> parsed.put(fields(it), Optional.of(it)));
    CronReader once = it -> parsed.computeIfAbsent(cronKey(it), _ -> cron(it, parser));
    JobStatus status = fold(view, once);
    // A service never succeeds: its failure is over when it runs again.
    return status.schedule().isEmpty() && view.holder().isPresent() ? status.notFailing() : status;
  }

  private static JobStatus fold(ElectionView view, CronReader parser) {
    JobStatus status = JobStatus.NONE;
    Optional<ElectionView.Holder> holder = view.holder();
    Optional<JobStatus> published = holder.flatMap(it -> read(it, parser));
    Optional<ElectionView.Run> completed = view.lastRun();
    List<ElectionView.Past> history = view.history();
    for (int i = history.size() - 1; i >= 0; i--) {
      ElectionView.Past past = history.get(i);
      if (completed.filter(run -> run.token().compareTo(past.token()) <= 0).isPresent()) {
        boolean own = completed.get().token().equals(past.token());
        status = status.afterCompleted(completed.get(), own ? past.candidate().value() : "");
        completed = Optional.empty();
      }
      boolean isCutShort = JobStatus.isCutShort(past.reason());
      if (completed.isEmpty() && status.schedule().isEmpty() && isCutShort) {
        // The first run may have died before any schedule was recorded.
        Instant granted = Instant.ofEpochMilli(past.grantedAtMillis());
        JobStatus known = status;
        status =
            published
                .flatMap(JobStatus::schedule)
                .map(it -> known.scheduled(it, granted))
                .orElse(known);
      }
      Optional<JobStatus> record = read(past, parser);
      status = record.isPresent() ? status.updatedBy(record.get()) : status.afterUnrecorded(past);
    }
    Optional<PeriodicRun> publishedSuccess = published.flatMap(JobStatus::lastSuccess);
    if (completed.isPresent()) {
      ElectionView.Run run = completed.get();
      Optional<ElectionView.Holder> own = holder.filter(it -> it.token().equals(run.token()));
      status = status.afterCompleted(run, own.map(it -> it.candidate().value()).orElse(""));
      if (publishedSuccess
          .filter(it -> it.start().toEpochMilli() < run.beganAtMillis())
          .isPresent()) {
        // The holder has not published its latest run yet.
        return status.updatedBy(published.get().scheduleOnly());
      }
    }
    return published.map(status::updatedBy).orElse(status);
  }

  /**
   * Whether the election's latest candidate used it as an occasional lock. Finished work counts
   * only until the next grant, which may be to a service that then crashes.
   */
  public static boolean isLock(ElectionView view) {
    if (view.holder().isEmpty()
        && view.history().stream().limit(1).anyMatch(it -> it.detail().contains(FINISHED))) {
      return true;
    }
    // A holder with metadata of its own could not add the mark.
    Optional<String> shown =
        view.holder().map(it -> it.metadata().toUtf8()).filter(it -> strip(it).isEmpty());
    if (shown.filter(it -> it.startsWith(LOCK)).isPresent()) {
      return true;
    }
    return shown.isEmpty()
        && view.history().stream()
            .filter(it -> !JobStatus.isCutShort(it.reason()) || read(it).isPresent())
            .findFirst()
            .filter(it -> it.detail().contains(LOCK) || isCompletedCommand(view, it))
            .isPresent();
  }

  /**
   * Recognizes a stored end of {@code run --once} that has no mark. Java services record runs too,
   * but no exit code.
   */
  private static boolean isCompletedCommand(ElectionView view, ElectionView.Past past) {
    return view.lastRun().filter(it -> it.token().equals(past.token())).isPresent()
        && runOf(past).filter(it -> it.exitCode().isPresent()).isPresent();
  }

  /** A detail or metadata without its record. */
  public static String strip(String text) {
    return RECORD.matcher(text).replaceFirst("");
  }

  /** The last run of that leadership, if it recorded one. */
  public static Optional<PeriodicRun> runOf(ElectionView.Past past) {
    String own = "\0";
    return parse(
            past.detail(), own, past.grantedAtMillis(), Optional.empty(), _ -> Optional.empty())
        .flatMap(it -> it.isFailed() ? it.lastFailure() : it.lastSuccess())
        .filter(run -> run.host().equals(own))
        .map(run ->
            new PeriodicRun(
                past.candidate().value(),
                run.start(),
                run.duration(),
                run.result(),
                run.exitCode()));
  }

  /** The status that a leadership recorded at its end. */
  public static Optional<JobStatus> read(ElectionView.Past past) {
    return read(past, _ -> Optional.empty());
  }

  private static Optional<JobStatus> read(ElectionView.Past past, CronReader parser) {
    return parse(
        past.detail(), past.candidate().value(), past.grantedAtMillis(), Optional.empty(), parser);
  }

  private static Optional<JobStatus> read(ElectionView.Holder holder, CronReader parser) {
    return parse(
        holder.metadata().toUtf8(),
        holder.candidate().value(),
        holder.grantedAtMillis(),
        Optional.of(holder.token()),
        parser);
  }

  private static String write(JobStatus status, JobStatus before, int hostBytes, String more) {
    StringBuilder text = new StringBuilder("[job");
    status.schedule().ifPresent(it -> text.append(fields(it)));
    if (status.lastSuccess().isEmpty() && status.schedule().flatMap(JobSchedule::cron).isEmpty()) {
      status.since().ifPresent(it -> text.append(" since=").append(it.toEpochMilli()));
    }
    status
        .lastSuccess()
        .ifPresent(it -> text.append(" ok=").append(run(it, before.lastSuccess(), hostBytes)));
    status
        .lastFailure()
        .ifPresent(it -> text.append(" bad=").append(run(it, before.lastFailure(), hostBytes)));
    status
        .failures()
        .ifPresent(it -> text.append(" tries=" + it.count() + "," + it.first().toEpochMilli()));
    return text.append(more).append(']').toString();
  }

  private static String fields(JobSchedule schedule) {
    return schedule
            .cron()
            .map(JobRecord::cronField)
            .orElse(" every=" + schedule.period().toMillis())
        + schedule.anchor().map(it -> " at=" + it.time() + "," + it.zone()).orElse("")
        + schedule.overdueAfter().map(it -> " late=" + it.toMillis()).orElse("");
  }

  private static String cronField(JobSchedule.Cron cron) {
    String expression = cron.expression().replace(' ', '_');
    return " cron="
        + cron.start().getEpochSecond()
        + ","
        + cron.zone()
        + ","
        + expression
        + (cron.isAdjustedForDst() ? DST_FIELD : "");
  }

  private static String run(PeriodicRun run, Optional<PeriodicRun> earlier, int hostBytes) {
    return run.start().toEpochMilli()
        + ","
        + run.duration().map(it -> Long.toString(it.toMillis())).orElse("")
        + ","
        + (run.exitCode().isPresent() ? Integer.toString(run.exitCode().getAsInt()) : "")
        + ","
        + (run.result() == Result.SUCCEEDED ? "" : run.result() + ",")
        + (earlier.equals(Optional.of(run)) ? host(run.host(), hostBytes) : "");
  }

  private static String host(String name, int maxBytes) {
    String host = name.replaceAll("[ \\[\\]]", "_");
    while (length(host) > maxBytes) {
      host = host.substring(0, host.offsetByCodePoints(host.length(), -1));
    }
    return host.isEmpty() ? UNKNOWN_HOST : host;
  }

  private static int length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /**
   * @param token for metadata, the holder's: runs in it may be left from an earlier leadership
   */
  private static Optional<JobStatus> parse(
      String text,
      String writer,
      long grantedAtMillis,
      Optional<FencingToken> token,
      CronReader parser) {
    Matcher found = RECORD.matcher(text);
    if (!found.find()) {
      return Optional.empty();
    }
    Map<String, String[]> fields = new HashMap<>();
    for (String field : found.group(1).split(" ", -1)) {
      int equals = field.indexOf('=');
      String name = field.substring(0, Math.max(equals, 0));
      int parts = name.equals("bad") ? 5 : name.equals("cron") ? 3 : 4;
      fields.put(name, field.substring(equals + 1).split(",", parts));
    }
    try {
      Optional<JobSchedule> schedule =
          field(fields, "every").map(it -> schedule(it[0], fields)).or(() -> parser.apply(fields));
      Instant granted = Instant.ofEpochMilli(grantedAtMillis);
      JobStatus status =
          new JobStatus(
              schedule,
              schedule.map(_ -> field(fields, "since").map(it -> time(it[0])).orElse(granted)),
              field(fields, "ok").map(it -> run(it, Result.SUCCEEDED, writer)),
              field(fields, "bad").map(it -> run(it, Result.valueOf(it[3]), writer)),
              field(fields, "tries")
                  .map(it -> new FailedRuns(Integer.parseInt(it[0]), time(it[1]))));
      Optional<String> writtenBy = field(fields, "token").map(it -> it[0]);
      boolean current = token.map(it -> Long.toString(it.value())).equals(writtenBy);
      return Optional.of(current ? status : status.scheduleOnly());
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException _) {
      return Optional.empty();
    }
  }

  private static Optional<String[]> field(Map<String, String[]> fields, String name) {
    return Optional.ofNullable(fields.get(name));
  }

  /** The fields of a cron schedule, as {@link #fields} writes them. */
  private static String cronKey(Map<String, String[]> fields) {
    return Stream.of("cron", "dst", "late")
        .map(key -> field(fields, key).map(it -> " " + key + "=" + String.join(",", it)).orElse(""))
        .collect(Collectors.joining());
  }

  private static Optional<JobSchedule> cron(Map<String, String[]> fields, CronParser parser) {
    return field(fields, "cron")
        .flatMap(it ->
            parser.parse(
                it[2].replace('_', ' '),
                ZoneId.of(it[1]),
                fields.containsKey("dst"),
                Instant.ofEpochSecond(Long.parseLong(it[0]))))
        .map(cron -> JobSchedule.of(cron, field(fields, "late").map(it -> duration(it[0]))));
  }

  private static JobSchedule schedule(String period, Map<String, String[]> fields) {
    return new JobSchedule(
        duration(period),
        field(fields, "at")
            .map(it -> new JobSchedule.Anchor(LocalTime.parse(it[0]), ZoneId.of(it[1]))),
        field(fields, "late").map(it -> duration(it[0])));
  }

  private static PeriodicRun run(String[] parts, Result result, String writer) {
    String host = parts[result == Result.SUCCEEDED ? 3 : 4];
    return new PeriodicRun(
        host.isEmpty() ? writer : host.equals(UNKNOWN_HOST) ? "" : host,
        time(parts[0]),
        Optional.of(parts[1]).filter(it -> !it.isEmpty()).map(JobRecord::duration),
        result,
        parts[2].isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(parts[2])));
  }

  private static Instant time(String millis) {
    return Instant.ofEpochMilli(Long.parseLong(millis));
  }

  private static Duration duration(String millis) {
    return Duration.ofMillis(Long.parseLong(millis));
  }
}
