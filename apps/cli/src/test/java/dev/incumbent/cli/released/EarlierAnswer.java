package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.CommandLineRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What {@code show --json} or {@code get --json} of an earlier version said. */
record EarlierAnswer(JsonObject said) {
  /** Fields that depend on the time of the question. */
  private static final Set<String> PASSING =
      Set.of(
          "ageMillis",
          "leaseLeftMillis",
          "renewalAgeMillis",
          "overdue",
          "problems",
          "nextRunAtMillis",
          "dueSinceMillis");

  static EarlierAnswer parse(String line) {
    return new EarlierAnswer(JsonParser.parseString(line).getAsJsonObject());
  }

  /** Asks today's command line the same: every field is still there, with the value that it had. */
  void assertStillGivenBy(String uri) {
    assertStillGivenBy(uri, Map.of());
  }

  /**
   * The same where some fields are known to differ.
   *
   * @param changed what those fields say today
   */
  void assertStillGivenBy(String uri, Map<String, JsonElement> changed) {
    boolean isKey = said.has("key");
    String command = isKey ? "get" : "show";
    String name = said.get(isKey ? "key" : "election").getAsString();
    CommandLineRun run =
        CommandLineRun.of(command, name, "--json", "--timeout", "60s", "--coordinator", uri);
    assertThat(run.exitCode()).as("'%s %s': %s", command, name, run.err()).isZero();
    JsonObject expected = said.deepCopy();
    changed.forEach(expected::add);
    new EarlierAnswer(expected).assertContainedIn(JsonParser.parseString(run.out()));
  }

  /** Every field is in today's answer, with the value that it had. */
  void assertContainedIn(JsonElement today) {
    List<String> losses = new ArrayList<>();
    compare("", said, today, losses);
    assertThat(losses)
        .as("stored data does not come back whole: the answer was\n%s\nand is\n%s", said, today)
        .isEmpty();
  }

  private static void compare(String at, JsonElement then, JsonElement now, List<String> losses) {
    if (then instanceof JsonObject object && now instanceof JsonObject today) {
      object.asMap().forEach((name, value) -> compareField(at, name, value, today, losses));
    } else if (then instanceof JsonArray array
        && now instanceof JsonArray today
        && array.size() == today.size()) {
      for (int i = 0; i < array.size(); i++) {
        compare(at + "[" + i + "]", array.get(i), today.get(i), losses);
      }
    } else if (!then.equals(now)) {
      losses.add(at + " was " + then + " and is " + now);
    }
  }

  private static void compareField(
      String at, String name, JsonElement then, JsonObject today, List<String> losses) {
    String path = at.isEmpty() ? name : at + "." + name;
    JsonElement now = today.get(name);
    if (now == null) {
      losses.add(path + " was " + then + " and is missing");
    } else if (name.equals("index")) {
      if (now.getAsLong() < then.getAsLong()) {
        losses.add("index went back from " + then + " to " + now);
      }
    } else if (!PASSING.contains(name)) {
      compare(path, then, now, losses);
    }
  }
}
