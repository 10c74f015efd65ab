package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Shop.Mode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One request. Unless it declares an exception to T-1, every mode must give the same outcome. */
final class Scenario {
  final String name;
  final Supplier<Object> request;
  final Map<Mode, String> exceptions = new HashMap<>();
  String warning = "";
  boolean runsAsJob;
  boolean callerSaves;
  boolean fails;
  String afterRollback = "";

  Scenario(String name, Supplier<Object> request) {
    this.name = name;
    this.request = request;
  }

  /** Expects an outcome that contains this text instead, in these modes. */
  Scenario differs(String outcome, Mode... modes) {
    Stream.of(modes).forEach(mode -> exceptions.put(mode, outcome));
    return this;
  }

  Scenario warns(String text) {
    warning = text;
    return this;
  }

  /** Expects this error under a lock and a leadership, which share the request's entities. */
  Scenario rejected(String error) {
    return differs(error, Mode.LOCK, Mode.LEADER);
  }

  /** The request shares no entity or transaction with its body, so that can be a job. */
  Scenario alsoAsJob() {
    runsAsJob = true;
    return this;
  }

  /** The request itself saves what the body has changed. Without a view, nothing stops that. */
  Scenario callerSaves() {
    callerSaves = true;
    return this;
  }

  /** What the request writes because a rollback has discarded its own unsaved changes. */
  Scenario writesAfterRollback(String change) {
    afterRollback = change;
    return this;
  }

  /** The request can fail without an annotation too. */
  Scenario fails() {
    fails = true;
    return this;
  }
}
