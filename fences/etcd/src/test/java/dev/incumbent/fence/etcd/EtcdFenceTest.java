package dev.incumbent.fence.etcd;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static dev.incumbent.kit.fence.TestClaims.writer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.testing.CompareAndSetFenceChecks;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.ProxiedFenceScope;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("etcd")
final class EtcdFenceTest extends CompareAndSetFenceChecks {
  private EtcdScope scope;
  private EtcdFence fence;

  private static EtcdServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = EtcdServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @BeforeEach
  void createFence() throws Exception {
    scope = new EtcdScope(server, false);
    fence = scope.fence;
  }

  @AfterEach
  void closeFence() throws Exception {
    scope.close();
  }

  @Override
  protected ProxiedFenceScope scope() {
    return scope;
  }

  private List<Cmp> isAbsent(String effect) {
    return List.of(
        new Cmp(EtcdScope.bytes(scope.data + effect), Cmp.Op.EQUAL, CmpTarget.createRevision(0)));
  }

  @Test
  void aFailedConditionIsNotStaleness() throws Exception {
    fence.claim(TestClaims.of(1));
    List<Op> read = List.of(Op.get(EtcdScope.bytes(scope.data + "once"), GetOption.DEFAULT));

    TxnResponse first = fence.txn(writer(1), isAbsent("once"), scope.effect("once"), read);
    TxnResponse second = fence.txn(writer(1), isAbsent("once"), scope.effect("once"), read);

    assertThat(first.isSucceeded()).isTrue();
    assertThat(first.getPutResponses()).hasSize(1);
    assertThat(second.isSucceeded()).isFalse();
    KeyValue stored = second.getGetResponses().getFirst().getKvs().getFirst();
    assertThat(stored.getModRevision()).isEqualTo(first.getHeader().getRevision());
  }

  @Test
  void fencesTheOtherBranchToo() throws Exception {
    fence.claim(TestClaims.of(1));
    scope.write(TestClaims.of(1), "present");
    fence.txn(writer(1), isAbsent("present"), scope.effect("else"), scope.effect("else"));
    fence.claim(TestClaims.of(2));
    assertThatThrownBy(
            () -> fence.txn(writer(1), isAbsent("present"), List.of(), scope.effect("late")))
        .isInstanceOf(StaleTokenException.class);
    scope.deleteFence();
    assertThatThrownBy(
            () -> fence.txn(writer(2), isAbsent("present"), List.of(), scope.effect("lost")))
        .isInstanceOf(RejectedException.class);
    assertThat(scope.effects()).containsExactlyInAnyOrder("present", "else");
  }

  @Test
  void reportsAnInvalidTransactionAsRejected() throws Exception {
    fence.claim(TestClaims.of(1));
    Op put = scope.effect("twice").getFirst();
    Op leased =
        Op.put(
            EtcdScope.bytes(scope.data + "leased"),
            EtcdScope.bytes("x"),
            PutOption.builder().withLeaseId(42).build());
    for (List<Op> invalid : List.of(List.of(put, put), List.of(put, leased))) {
      assertThatThrownBy(() -> fence.txn(writer(1), List.of(), invalid, List.of()))
          .isInstanceOf(RejectedException.class);
    }
    assertThat(scope.effects()).isEmpty();
  }

  @Test
  void leavesAnotherApplicationsKeyAlone() throws Exception {
    fence.claim(TestClaims.of(1));
    scope.write(TestClaims.of(1), "taken");
    assertThatThrownBy(() -> EtcdFence.of(scope.client, scope.data + "taken").create(SPACE))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("other than a fence");
  }

  @Test
  void worksInTheClientsNamespace() throws Exception {
    try (Client namespaced =
        Client.builder()
            .endpoints("http://127.0.0.1:" + server.port())
            .namespace(EtcdScope.bytes(scope.data))
            .build()) {
      EtcdFence inside = EtcdFence.of(namespaced, "fence");
      inside.create(SPACE);
      inside.claim(TestClaims.of(1));
      List<Cmp> never =
          List.of(new Cmp(EtcdScope.bytes("fence"), Cmp.Op.EQUAL, CmpTarget.version(0)));
      Op put = Op.put(EtcdScope.bytes("else"), EtcdScope.bytes("x"), PutOption.DEFAULT);
      assertThat(inside.txn(writer(1), never, List.of(), List.of(put)).isSucceeded()).isFalse();
    }
    assertThat(scope.effects()).containsExactlyInAnyOrder("fence", "else");
  }

  @Test
  void needsOnlyARoleForItsKeys() throws Exception {
    EtcdServer secured = EtcdServer.begin();
    String place = "@127.0.0.1:" + secured.port();
    Map<String, String> password = Map.of("INCUMBENT_ETCD_PASSWORD", "right");
    try (EtcdFence allowed = EtcdScope.open("etcd://app" + place + "/shop/fence", password);
        EtcdFence elsewhere = EtcdScope.open("etcd://app" + place + "/other", password);
        EtcdFence stranger =
            EtcdScope.open("etcd://app:hunter2" + place + "/shop/fence", Map.of())) {
      for (String command :
          List.of(
              "user add root:root",
              "user grant-role root root",
              "role add shop",
              "role grant-permission shop readwrite --prefix=true /shop/",
              "user add app:right",
              "user grant-role app shop",
              "auth enable")) {
        secured.ctl(command.split(" ", -1));
      }
      allowed.create(SPACE);
      allowed.claim(TestClaims.of(1));
      Op put = Op.put(EtcdScope.bytes("/shop/cursor"), EtcdScope.bytes("1"), PutOption.DEFAULT);
      assertThat(allowed.txn(writer(1), List.of(), List.of(put), List.of()).isSucceeded()).isTrue();
      assertThatThrownBy(() -> allowed.txn(writer(1), List.of(), scope.effect("x"), List.of()))
          .isInstanceOf(RejectedException.class);
      assertThatThrownBy(() -> elsewhere.create(SPACE))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("readwrite on the key /other");
      assertThatThrownBy(stranger::findState)
          .isInstanceOf(RejectedException.class)
          .hasMessageNotContaining("hunter2");
    } finally {
      secured.stop();
    }
  }

  @Test
  void rejectsAUriWithoutAKey() {
    assertThatThrownBy(() -> EtcdScope.open("etcd://127.0.0.1:" + server.port() + "/", Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("has no key");
  }
}
