package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.LeadOptions;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionView;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.annotation.Bean;

/**
 * Row: two applications use one name.
 *
 * <p>Needs a new mechanism: {@code lead} and shard members publish no application name, so two
 * applications share the election, or split the shards, without a warning.
 */
class WorkTableTwoApplicationsTest extends WorkTable {
  private static final String ORDERS = "spring.application.name=orders";
  private static final String BILLING = "spring.application.name=billing [eu]";

  @ParameterizedTest
  @EnumSource(names = {"LEADER_ONLY", "COMPONENT", "CLUSTER_JOB"})
  void j9_aSecondApplicationStartsOnlyToTakeTheWorkOver(WorkKind kind) {
    Replica a = start("a", kind, ORDERS);
    awaitCalls(a, 1);

    assertThatThrownBy(() -> start("b", kind, BILLING))
        .rootCause()
        .hasMessageContainingAll("'work'", "'orders'", "'billing [eu]'", "takes-over-from=orders");

    Replica c = start("c", kind, BILLING, "incumbent.jobs.takes-over-from=shop,orders");
    a.close();
    awaitCalls(c, 1);
  }

  @Test
  void j9_theSameNameOrNoneIsAccepted() {
    WorkKind kind = WorkKind.LEADER_ONLY;
    awaitCalls(start("a", kind, ORDERS), 1);
    start("b", kind, ORDERS);
    start("c", kind);
    start("d", kind, "spring.application.name=worker", "incumbent.jobs.application=orders");

    assertThat(warnings("application")).isEmpty();
  }

  @Test
  void j9_anElectionThatTheOtherApplicationHasLeftIsAccepted() {
    Replica a = start("a", WorkKind.LEADER_ONLY, ORDERS);
    awaitCalls(a, 1);
    a.close();

    awaitCalls(start("b", WorkKind.LEADER_ONLY, BILLING), 1);
  }

  @Test
  void j9_theLeaseOfACrashedApplicationDoesNotPreventTheStart() {
    awaitCalls(start("a", WorkKind.LEADER_ONLY, ORDERS, "incumbent.ttl=3s"), 1);
    Runnable reconnect = coordinator.cutOff("work");
    try {
      awaitCalls(start("b", WorkKind.LEADER_ONLY, BILLING), 1);
    } finally {
      reconnect.run();
    }
  }

  @Test
  void j9_aRunningReplicaOnlyWarns() {
    Replica a = start("a", WorkKind.LEADER_ONLY, ORDERS);
    a.context().stop();
    awaitCalls(start("b", WorkKind.LEADER_ONLY, BILLING), 1);

    a.context().start();

    awaitWarning("of application 'orders' is also used by application 'billing [eu]'");
  }

  @Test
  void theApplicationsOwnMetadataIsKept() {
    Replica a = start("a", WorkKind.LEADER_ONLY, _ -> {}, List.of(Address.class), ORDERS);
    awaitCalls(a, 1);
    a.bean(LeaderElections.class).watch().check();

    assertThat(metadata(a)).isEqualTo("http://a");
  }

  /** Versions up to 0.8 read {@code error=} only as the first field. */
  @Test
  void anErrorIsPublishedBeforeTheName() {
    AtomicBoolean broken = new AtomicBoolean();
    Consumer<BeanFactory> body =
        _ -> {
          if (broken.get()) {
            throw new IllegalStateException();
          }
        };
    Replica a = start("a", WorkKind.LEADER_ONLY, body, List.of(), ORDERS);
    awaitCalls(a, 1);
    assertThat(metadata(a)).isEqualTo("[job app=orders]");
    assertThat(JobRecord.statusOf(view(a, "work"))).isEqualTo(JobStatus.NONE);

    broken.set(true);

    Await.until(() -> metadata(a).matches("\\[job error=\\S+ app=orders]"));
    ElectionView.Holder holder = view(a, "work").holder().orElseThrow();
    assertThat(ServiceErrors.of(holder)).contains("Poller.poll() failed: IllegalStateException");
    assertThat(ServiceErrors.application(holder.metadata())).contains("orders");
  }

  private static String metadata(Replica replica) {
    return view(replica, "work").holder().orElseThrow().metadata().toUtf8();
  }

  static class Address {
    @Bean
    LeadOptions options() {
      return LeadOptions.defaults().campaign(it -> it.metadata(Bytes.utf8("http://a")));
    }
  }
}
