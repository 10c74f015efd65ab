package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.WorkProblem;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LockCensusTest extends LockFixture {
  private final Logger log = Logger.getLogger(Locks.class.getName());
  private final List<String> warnings = new CopyOnWriteArrayList<>();

  @BeforeEach
  void captureWarnings() {
    log.setFilter(it -> !it.getMessage().contains("'census:") || !warnings.add(it.getMessage()));
  }

  @AfterEach
  void restoreLog() {
    log.setFilter(null);
  }

  @Test
  void warnsAtAHundredNamesAndReportsAMisuseBeyondAThousand() throws Exception {
    createLocks(99);
    createLocks(99);
    assertThat(warnings).isEmpty();

    createLocks(1_000);
    assertThat(warnings).singleElement().asString().contains("100 different", "one lock group");
    assertThat(replica.coordinator().problems()).isEmpty();

    createLocks(1_500);
    assertThat(warnings).hasSize(2);
    assertThat(replica.coordinator().problems())
        .containsExactly(new WorkProblem(WorkProblem.Kind.MISUSE, "locks", warnings.get(1)));
    String result = Locks.builder(replica, "census:last").buildNamed().call(LONG, _ -> "ran");
    assertThat(result).isEqualTo("ran");
  }

  private void createLocks(int count) {
    for (int order = 0; order < count; order++) {
      var _ = Locks.builder(replica, "census:" + order).buildNamed();
    }
  }
}
