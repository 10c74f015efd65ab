package dev.incumbent.monitor.format;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Read;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.LockEntry;
import dev.incumbent.output.Output;
import dev.incumbent.periodic.JobSchedule;
import java.time.Duration;
import java.util.stream.Collectors;

/** How the commands and the dashboard show a lock group and the use of a lock. */
public final class LockOutput {
  private LockOutput() {}

  /** A group's line of {@code list}. */
  public static String line(LockEntry group) {
    String condition = group.problems().isEmpty() ? "ok" : HealthOutput.problems(group.problems());
    return "%s  %s held, %s waiting; %s: %s%s"
        .formatted(
            group.name(),
            group.held().size(),
            group.waiting(),
            LockEntry.GROUP_KIND,
            condition,
            figures(group));
  }

  /** Never prints zero timeouts, because the callers of a stuck lock cannot record theirs. */
  static String figures(LockEntry it) {
    return hold(it)
        + (it.timeouts() == 0 ? "" : "; timeouts reported recently: at least " + it.timeouts());
  }

  static String hold(LockEntry it) {
    long millis = it.currentHoldMillis();
    String hold =
        JobSchedule.text(Duration.ofMillis(millis < 1_000 ? millis : millis / 1_000 * 1_000));
    return it.held().isEmpty() ? "" : "; held for " + (it.held().size() > 1 ? "up to " : "") + hold;
  }

  /** A group's output of {@code show}: its line, and its elections that are not idle. */
  public static String full(LockEntry group) {
    return line(group)
        + group.elections().stream()
            .filter(it -> !it.isIdle())
            .map(it -> "\n  " + HealthOutput.line(it))
            .collect(Collectors.joining());
  }

  /** A group has all fields of an election, so that a reader needs no special case. */
  public static JsonObject json(LockEntry group, Read<?> read) {
    JsonObject object = Json.election(group.placeholder(), read);
    JsonArray problems = new JsonArray();
    group.problems().stream().map(Output::word).forEach(problems::add);
    object.addProperty("kind", LockEntry.GROUP_KIND);
    object.add("problems", problems);
    object.add("jobStatus", null);
    object.add("locks", usage(group));
    return object;
  }

  /** The field {@code locks}. */
  public static JsonObject usage(LockEntry entry) {
    JsonArray holders = new JsonArray();
    entry.held().forEach(it -> holders.add(holder(it)));
    JsonObject object = new JsonObject();
    object.addProperty("group", entry.group().orElse(null));
    object.add("holders", holders);
    object.addProperty("waiting", entry.waiting());
    object.addProperty("longestWaitMillis", entry.longestWaitMillis());
    object.addProperty("longestHoldMillis", entry.longestHoldMillis());
    object.addProperty("timeouts", entry.timeouts());
    return object;
  }

  private static JsonObject holder(ElectionHealth election) {
    ElectionView.Holder holder = election.leader().orElseThrow();
    JsonObject object = new JsonObject();
    object.addProperty("election", election.name());
    object.addProperty("key", LockNames.findKey(holder.metadata()).orElse(null));
    object.addProperty("candidate", holder.candidate().value());
    object.addProperty("token", holder.token().value());
    object.addProperty("grantedAtMillis", holder.grantedAtMillis());
    return object;
  }
}
