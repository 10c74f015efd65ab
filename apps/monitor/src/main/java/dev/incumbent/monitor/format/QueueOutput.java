package dev.incumbent.monitor.format;

import static dev.incumbent.monitor.format.HealthOutput.printable;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.jobs.QueuedRun;
import dev.incumbent.monitor.health.QueueHealth;
import dev.incumbent.output.Output;
import dev.incumbent.output.ShellWords;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.spi.Secrets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** How the tools print queued jobs and their failed rows. Nothing here reads a payload. */
public final class QueueOutput {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  private QueueOutput() {}

  /** The key as one word for a shell, without a character that a terminal would act on. */
  public static String quote(String key) {
    if (!INVISIBLE.matcher(key).find()) {
      return ShellWords.quote(key);
    }
    return INVISIBLE
        .matcher("$'" + key.replace("\\", "\\\\").replace("'", "\\'") + "'")
        .replaceAll(it ->
            Matcher.quoteReplacement(
                ESCAPES.formatHex(it.group().getBytes(StandardCharsets.UTF_8)) + "'$'"));
  }

  public static String line(QueueHealth queue) {
    QueueInfo it = queue.info();
    return "%s  queued; %s due, %s running, %s failed"
            .formatted(printable(it.name()), count(it.due()), it.running(), count(it.failed()))
        + it.nextDue()
            .map(at -> (it.due() > 0 ? "; due since " : "; next run ") + JobStatus.text(at))
            .orElse("")
        + (queue.problems().isEmpty() ? "" : "; ")
        + queue.problems().stream().map(Enum::name).collect(Collectors.joining(", "));
  }

  private static String count(int rows) {
    return rows + (rows < QueueInfo.MAX_COUNT ? "" : "+");
  }

  public static String line(QueuedRun run) {
    return "%s  %s  %s at %s after attempt %s%s"
        .formatted(
            quote(run.key()),
            JobStatus.text(run.scheduledFor()),
            Output.word(run.state()),
            JobStatus.text(run.changedAt()),
            run.attempts(),
            run.detail().isEmpty() ? "" : "; " + printable(Secrets.mask(run.detail())));
  }

  public static JsonObject json(QueueHealth queue) {
    QueueInfo it = queue.info();
    JsonArray problems = new JsonArray();
    queue.problems().forEach(problem -> problems.add(Output.word(problem)));
    JsonObject object = new JsonObject();
    object.addProperty("job", it.name());
    object.addProperty("source", "queue");
    object.addProperty("application", it.application());
    object.addProperty("paused", it.paused());
    object.addProperty("due", it.due());
    object.addProperty("running", it.running());
    object.addProperty("failed", it.failed());
    object.addProperty("overdueMillis", it.oldestDue().toMillis());
    object.addProperty("nextRunAtMillis", it.nextDue().map(Instant::toEpochMilli).orElse(null));
    object.add("problems", problems);
    return object;
  }

  public static JsonObject json(QueuedRun run) {
    JsonObject object = new JsonObject();
    object.addProperty("job", run.job());
    object.addProperty("key", run.key());
    object.addProperty("state", Output.word(run.state()));
    object.addProperty("scheduledForMillis", run.scheduledFor().toEpochMilli());
    object.addProperty("attempts", run.attempts());
    object.addProperty("finishedAtMillis", run.changedAt().toEpochMilli());
    object.addProperty("detail", Secrets.mask(run.detail()));
    return object;
  }
}
