package dev.incumbent.fence.zookeeper;

import static dev.incumbent.kit.fence.TestClaims.SPACE;
import static dev.incumbent.kit.fence.TestClaims.writer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.coordinators.zookeeper.InheritedAcl;
import dev.incumbent.coordinators.zookeeper.ZooKeeperServer;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.CompareAndSetFenceChecks;
import dev.incumbent.testing.ProxiedFenceScope;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("zookeeper")
final class ZooKeeperFenceTest extends CompareAndSetFenceChecks {
  private ZooKeeperScope scope;
  private ZooKeeperFence fence;

  private static ZooKeeperServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = ZooKeeperServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.close();
  }

  @BeforeEach
  void createFence() throws Exception {
    scope = new ZooKeeperScope(server, false);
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

  @Test
  void returnsOneResultPerOperation() throws Exception {
    fence.claim(TestClaims.of(1));
    List<OpResult> results =
        fence.multi(writer(1), List.of(Op.setData(scope.data, new byte[1], 0)));
    assertThat(results).singleElement().isInstanceOf(OpResult.SetDataResult.class);
    assertThat(fence.findState().orElseThrow().claimedAt()).isPresent();
  }

  @Test
  void aFailedOperationIsNotStaleness() throws Exception {
    fence.claim(TestClaims.of(1));
    Op write = scope.effect("partial").getFirst();
    assertThatThrownBy(() -> fence.multi(writer(1), List.of(write, Op.check(scope.data, 9))))
        .isInstanceOf(KeeperException.BadVersionException.class)
        .hasMessageContaining(scope.data);
    List<Op> absent = List.of(Op.delete(scope.data + "/absent", -1), write);
    assertThatThrownBy(() -> fence.multi(writer(1), absent))
        .isInstanceOf(KeeperException.NoNodeException.class);
    assertThatThrownBy(() -> fence.multi(writer(1), List.of(write, Op.delete("no slash", -1))))
        .isInstanceOf(KeeperException.BadArgumentsException.class);
    assertThatThrownBy(() -> fence.multi(writer(1), List.of(Op.getData(scope.data))))
        .isInstanceOf(IllegalArgumentException.class);
    fence.claim(TestClaims.of(2));
    assertThatThrownBy(() -> fence.multi(writer(1), absent))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scope.effects()).isEmpty();
  }

  @Test
  void leavesAnotherApplicationsNodeAlone() throws Exception {
    ZooKeeperFence misplaced = ZooKeeperFence.of(() -> scope.client, scope.data);
    assertThatThrownBy(() -> misplaced.create(SPACE))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("other than a fence");
    assertThat(scope.client.exists(scope.data, false).getVersion()).isZero();
  }

  @Test
  void rejectsEverythingOnceTheMarkerIsDeleted() throws Exception {
    fence.claim(TestClaims.of(1));
    scope.client.delete(
        scope.path + "/" + scope.client.getChildren(scope.path, false).getFirst(), -1);
    assertThatThrownBy(() -> scope.write(TestClaims.of(1), "x"))
        .isInstanceOf(RejectedException.class);
    assertThatThrownBy(() -> fence.claim(TestClaims.of(2)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("lost its child");
  }

  @Test
  void onlyTheUserThatCreatedAFenceCanClaimIt() throws Exception {
    String place = "127.0.0.1:" + server.port() + scope.root + "/private/orders";
    try (ZooKeeperFence owner =
            ZooKeeperScope.open(
                "zookeeper://app@" + place, Map.of("INCUMBENT_ZOOKEEPER_PASSWORD", "right"));
        ZooKeeperFence stranger =
            ZooKeeperScope.open("zookeeper://app:hunter2@" + place, Map.of())) {
      owner.create(SPACE);
      owner.claim(TestClaims.of(1));
      assertThatThrownBy(() -> stranger.claim(TestClaims.of(2)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("denied access")
          .hasMessageNotContaining("hunter2");
      assertThat(owner.multi(writer(1), scope.effect("mine"))).hasSize(1);
    }
  }

  private static ACL all(String login) throws Exception {
    return new ACL(
        ZooDefs.Perms.ALL, new Id("digest", DigestAuthenticationProvider.generateDigest(login)));
  }

  @Test
  void copiesItsParentsAclUnlessTheCallerPassesOne() throws Exception {
    scope.client.addAuthInfo("digest", "app:old".getBytes(StandardCharsets.UTF_8));
    List<ACL> parents = Arrays.asList(all("app:old"), all("operator:secret"));
    scope.client.setACL(scope.root, parents, -1);
    String path = scope.root + "/missing/orders";
    ZooKeeperFence.of(() -> scope.client, path).create(SPACE);
    assertThat(scope.client.getACL(path, null)).isEqualTo(parents);

    List<ACL> own = List.of(all("app:old"));
    ZooKeeperFence chosen = ZooKeeperFence.of(() -> scope.client, scope.root + "/own", "own", own);
    chosen.create(SPACE);
    chosen.claim(TestClaims.of(1));

    assertThat(scope.client.getACL(scope.path, null)).isEqualTo(ZooDefs.Ids.OPEN_ACL_UNSAFE);
    scope.direct.claim(TestClaims.of(1));
    Await.until(() -> scope.client.getACL(scope.path, null).equals(parents));
    assertThat(scope.client.getACL(scope.root + "/own", null)).isEqualTo(own);
  }

  @Test
  void anUpdateOfTheAclNeitherOpensTheNodeNorExcludesAStandby() throws Exception {
    scope.client.addAuthInfo("digest", "app:old".getBytes(StandardCharsets.UTF_8));
    ACL readable = new ACL(ZooDefs.Perms.READ, ZooDefs.Ids.ANYONE_ID_UNSAFE);
    List<ACL> hardened = Arrays.asList(readable, all("app:old"));
    scope.client.setACL(scope.path, hardened, -1);
    Await.answer(
        InheritedAcl.of(scope.client, scope.root, false)
            .thenCompose(it -> it.update(scope.client, scope.path)));
    assertThat(scope.client.getACL(scope.path, null)).isEqualTo(hardened);

    scope.client.setACL(scope.path, Arrays.asList(all("app:old"), all("standby:secret")), -1);
    scope.client.setACL(scope.root, Arrays.asList(readable, all("app:old"), all("operator:x")), -1);
    Await.answer(
        InheritedAcl.of(scope.client, scope.root, false)
            .thenCompose(it -> it.update(scope.client, scope.path)));
    assertThat(scope.client.getACL(scope.path, null))
        .containsOnly(all("app:old"), all("standby:secret"), all("operator:x"));
  }

  @Test
  void rejectsExactlyTheTransactionsThatWouldCloseTheConnection() throws Exception {
    fence.claim(TestClaims.of(1));
    int bytes = 1_100_000;
    List<Op> large = List.of(Op.setData(scope.data, new byte[bytes], -1));
    Throwable rejection = catchThrowable(() -> fence.multi(writer(1), large));
    assertThat(rejection)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("jute.maxbuffer");

    int size = Integer.parseInt(rejection.getMessage().replaceFirst(".* (\\d+) bytes.*", "$1"));
    int largest = bytes - (size - 0xfffff);
    List<Op> above = List.of(Op.setData(scope.data, new byte[largest + 1], -1));
    assertThatThrownBy(() -> fence.multi(writer(1), above)).isInstanceOf(RejectedException.class);
    assertThat(fence.multi(writer(1), List.of(Op.setData(scope.data, new byte[largest], 0))))
        .hasSize(1);

    scope.client.getClientConfig().setProperty("jute.maxbuffer", "2000000");
    assertThatThrownBy(() -> scope.direct.multi(writer(1), above))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void aWriteWithoutAConnectionIsNotApplied() {
    scope.proxy.cut();
    FenceSettings brief = new FenceSettings(Map.of(), Map.of(), Duration.ofMillis(300));
    try (ZooKeeperFence cut =
        (ZooKeeperFence)
            Fences.open("zookeeper://127.0.0.1:" + scope.proxy.port() + scope.path, brief)) {
      assertThatThrownBy(() -> cut.multi(writer(1), scope.effect("x")))
          .isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void readsARotatedPasswordFileAfterADenial(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("password"), "old");
    Id owner = new Id("digest", DigestAuthenticationProvider.generateDigest("app:new"));
    scope.client.setACL(scope.path, Arrays.asList(new ACL(ZooDefs.Perms.ALL, owner)), -1);
    scope.client.addAuthInfo("digest", "app:new".getBytes(StandardCharsets.UTF_8));
    try (ZooKeeperFence rotated =
        ZooKeeperScope.open(
            "zookeeper://app@127.0.0.1:" + server.port() + scope.path,
            Map.of("INCUMBENT_ZOOKEEPER_PASSWORD_FILE", file.toString()))) {
      assertThatThrownBy(rotated::findState)
          .hasMessageContaining("denied access")
          .matches(it -> RefusedLogin.isCauseOf(((IncumbentException) it).failure()));
      Files.writeString(file, "new");
      Await.until(() -> catchThrowable(rotated::findState) == null);
    }
  }

  @Test
  void rejectsAnInvalidLocation() {
    assertThatThrownBy(
            () -> ZooKeeperScope.open("zookeeper://127.0.0.1:" + server.port(), Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("fence '")
        .hasMessageContaining("the path is missing");
    for (String path : List.of("/", "relative", "/trailing/")) {
      assertThatThrownBy(() -> ZooKeeperFence.of(() -> scope.client, path))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
