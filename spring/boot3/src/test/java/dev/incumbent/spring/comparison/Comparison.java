package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.comparison.Shop.Mode;
import java.util.ArrayList;
import java.util.List;

/** Runs scenarios in each mode, and collects the differences that T-1 does not allow. */
final class Comparison {
  private final Shop shop;
  private final List<Scenario> scenarios;
  final List<String> differences = new ArrayList<>();

  Comparison(Shop shop, List<Scenario> scenarios) {
    this.shop = shop;
    this.scenarios = scenarios;
  }

  /** Those that warn come last, because a warning that is logged once could hide a false one. */
  static Comparison ofAll(Shop shop) {
    List<Scenario> all = new ArrayList<>(new EntityScenarios(shop).all);
    all.addAll(new TransactionScenarios(shop).all);
    all.addAll(new ListenerScenarios(shop).all);
    if (shop.hasView()) {
      all.addAll(new ViewScenarios(shop).all);
    }
    return new Comparison(shop, all);
  }

  void compareWithPlain() {
    for (Scenario scenario : scenarios) {
      List<String> earlier = shop.misuses();
      shop.warnings.clear();
      var plain = shop.request(Mode.PLAIN, 1, scenario.request);
      check(scenario.fails || !plain.response().startsWith("failed"), scenario, plain, "success");
      for (Mode mode : List.of(Mode.LOCK, Mode.LEADER, Mode.JOB)) {
        if (mode != Mode.JOB || scenario.runsAsJob) {
          var outcome = shop.request(mode, 1, scenario.request);
          String exception = scenario.exceptions.get(mode);
          if (exception == null) {
            check(outcome.equals(plain), scenario, outcome, plain);
          } else {
            check(outcome.toString().contains(exception), scenario, outcome, exception);
          }
        }
      }
      List<String> misuses = shop.misuses();
      List<String> added = misuses.subList(earlier.size(), misuses.size());
      boolean isExpected =
          scenario.warning.isEmpty()
              ? added.isEmpty()
              : misuses.toString().contains(scenario.warning);
      check(isExpected, scenario, added, "the warning '" + scenario.warning + "'");
      check(shop.warnings.isEmpty(), scenario, shop.warnings, "no warning in the log");
    }
  }

  /** A request may write only what it also writes if its bodies do not run. */
  void compareReplaced(Mode mode) {
    shop.staleWrites.set(0);
    shop.replacesLeader = true;
    Runnable restore = mode == Mode.LEADER ? shop.rows.moveFence("shop") : () -> {};
    for (Scenario scenario : scenarios) {
      if ((shop.hasView() || !scenario.callerSaves) && (mode != Mode.JOB || scenario.runsAsJob)) {
        var allowed = new ArrayList<>(shop.request(Mode.SKIP, 1, scenario.request).changes());
        allowed.add(scenario.afterRollback);
        var changes = shop.request(mode, 1, scenario.request).changes();
        check(allowed.containsAll(changes), scenario, changes, "at most " + allowed);
      }
    }
    restore.run();
    shop.replacesLeader = false;
    assertThat(shop.staleWrites).as("the fence's rejections in mode %s", mode).hasPositiveValue();
  }

  private void check(boolean isRight, Scenario scenario, Object actual, Object expected) {
    if (!isRight) {
      differences.add(
          "%s (%s): %s, but expected %s%n".formatted(scenario.name, shop.mode, actual, expected));
    }
  }
}
