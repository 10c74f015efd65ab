package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Response.Header;
import org.junit.jupiter.api.Test;

final class EtcdHistoryTest {
  private final EtcdHistory history = new EtcdHistory();

  private String answered(long cluster, long term, long revision) {
    return history.answered(history.mark(), header(cluster, term, revision), 0).name();
  }

  private static Header header(long cluster, long term, long revision) {
    return new Header() {
      @Override
      public long getClusterId() {
        return cluster;
      }

      @Override
      public long getMemberId() {
        return 1;
      }

      @Override
      public long getRevision() {
        return revision;
      }

      @Override
      public long getRaftTerm() {
        return term;
      }
    };
  }

  @Test
  void staysOneWhileRevisionsAndTermsGrow() {
    String first = answered(7, 2, 10);
    assertThat(answered(7, 2, 10)).isEqualTo(first);
    assertThat(answered(7, 3, 11)).isEqualTo(first);
    assertThat(answered(7, 3, 500)).isEqualTo(first);
  }

  @Test
  void acceptsOnlyWatchedWritesOfTheCurrentHistory() {
    String first = answered(7, 2, 10);
    EtcdHistory.Mark opened = history.mark();

    assertThat(history.notified(opened, header(8, 2, 11), 11)).as("another cluster").isEmpty();
    assertThat(history.notified(opened, header(7, 2, 9), 9)).as("a lagging member").isEmpty();
    assertThat(history.notified(opened, header(7, 2, 11), 11).orElseThrow().name())
        .isEqualTo(first);
    assertThat(answered(7, 2, 10)).as("a restore that loses that write").isNotEqualTo(first);
    assertThat(history.notified(opened, header(7, 2, 12), 12)).isEmpty();
  }

  @Test
  void changesAfterAnyRollback() {
    String first = answered(7, 5, 100);
    String restored = answered(7, 6, 99);
    String again = answered(7, 2, 200);
    String elsewhere = answered(8, 2, 200);
    assertThat(new String[] {first, restored, again, elsewhere}).doesNotHaveDuplicates();
    assertThat(answered(8, 2, 201)).isEqualTo(elsewhere);
  }

  @Test
  void isNoOtherBecauseAnswersOvertakeEachOther() {
    String first = answered(7, 2, 10);
    EtcdHistory.Mark begun = history.mark();
    assertThat(answered(7, 2, 12)).isEqualTo(first);
    assertThat(history.answered(begun, header(7, 2, 11), 0).name()).isEqualTo(first);
    assertThat(answered(7, 2, 12)).isEqualTo(first);
  }

  @Test
  void isNotBroughtBackByALateAnswer() {
    EtcdHistory.Mark begun = history.mark();
    String first = answered(7, 2, 10);
    String restored = answered(7, 2, 5);
    history.answered(begun, header(7, 2, 11), 11);
    assertThat(history.mark().name()).isEqualTo(restored).isNotEqualTo(first);
    assertThat(history.mark().written()).isZero();
    assertThat(answered(7, 2, 6)).isEqualTo(restored);
  }
}
