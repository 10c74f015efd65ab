package dev.incumbent.history;

import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.history.HistoryEvent.RegisterUse;
import dev.incumbent.history.HistoryEvent.RegisterUse.Action;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates short, highly concurrent histories of one register. About half are linearizable. */
final class RandomHistories {
  private static final List<Action> ACTIONS = List.of(Action.values());
  private static final List<Outcome> OUTCOMES = List.of(Outcome.values());
  private static final int MAX_OPERATIONS = 6;
  private static final int TIME_SPAN = 12;

  private RandomHistories() {}

  static List<RegisterUse> of(Random random) {
    List<RegisterUse> operations = new ArrayList<>();
    int size = 2 + random.nextInt(MAX_OPERATIONS - 1);
    for (int i = 0; i < size; i++) {
      Action action = ACTIONS.get(random.nextInt(ACTIONS.size()));
      Outcome outcome = outcome(random, action);
      long call = random.nextInt(TIME_SPAN);
      long returned =
          outcome == Outcome.UNKNOWN ? Long.MAX_VALUE : call + 1 + random.nextInt(TIME_SPAN / 2);
      String found = random.nextInt(3) == 0 ? "" : "v" + random.nextInt(size);
      String value = action == Action.READ ? found : "v" + i;
      String expected = action == Action.COMPARE_AND_SET ? found : "";
      operations.add(
          new RegisterUse("p" + i, "r", action, expected, value, call, returned, outcome));
    }
    return operations;
  }

  private static Outcome outcome(Random random, Action action) {
    Outcome drawn = OUTCOMES.get(random.nextInt(OUTCOMES.size()));
    return action == Action.READ || random.nextBoolean() ? Outcome.OK : drawn;
  }
}
