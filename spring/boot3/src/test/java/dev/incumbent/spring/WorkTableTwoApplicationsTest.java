package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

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

  @ParameterizedTest
  @EnumSource(names = {"LEADER_ONLY", "COMPONENT", "CLUSTER_JOB"})
  void l6_aWarningNamesTheOtherApplication(WorkKind kind) {
    awaitCalls(start("a", kind, ORDERS), 1);

    Replica b = start("b", kind, "spring.application.name=billing [eu]");

    awaitWarning("of application 'billing [eu]'");
    assertThat(warnings("of application 'billing [eu]'"))
        .singleElement()
        .asString()
        .contains("'work'", "by application 'orders'");
    assertThat(problems(b)).isEmpty();
  }

  @Test
  void theSameNameOrNoneIsNotReported() {
    WorkKind kind = WorkKind.LEADER_ONLY;
    awaitCalls(start("a", kind, ORDERS), 1);
    start("b", kind, ORDERS);
    start("c", kind);
    start("d", kind, "spring.application.name=worker", "incumbent.jobs.application=orders");

    // The others have read the election before this one does.
    start("e", kind, "spring.application.name=billing");

    awaitWarning("of application 'billing'");
    assertThat(warnings("application"))
        .allMatch(it -> it.contains("'orders'") && it.contains("'billing'"));
  }

  @Test
  void theApplicationsOwnMetadataIsKept() {
    Replica a = start("a", WorkKind.LEADER_ONLY, it -> {}, List.of(Address.class), ORDERS);
    awaitCalls(a, 1);
    a.bean(LeaderElections.class).watch().check();

    assertThat(metadata(a)).isEqualTo("http://a");
  }

  /** Versions up to 0.8 read {@code error=} only as the first field. */
  @Test
  void anErrorIsPublishedBeforeTheName() {
    AtomicBoolean broken = new AtomicBoolean();
    Consumer<BeanFactory> body =
        it -> {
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
