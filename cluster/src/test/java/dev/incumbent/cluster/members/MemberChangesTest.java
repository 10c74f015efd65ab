package dev.incumbent.cluster.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.cluster.node.Restore;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.NodeReport;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** S-12 on real nodes. */
@Tag("members")
@Timeout(300)
class MemberChangesTest {
  @TempDir Path directory;

  @Test
  void growsReplacesADeadNodeAndShrinksUnderLoad() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(1);
        WriteLoad load = new WriteLoad(cluster.address(0), 64)) {
      ClusterMembers members = cluster.members();
      assertThat(members.list().formatLevel()).isEqualTo(1);
      for (int number = 1; number < 5; number++) {
        cluster.join(number);
        MemberList list = (number == 1 ? members.forced() : members).add(cluster.address(number));
        assertThat(list.failuresTolerated()).isEqualTo(number / 2);
        assertThat(list.warnings())
            .hasSize(1 + number % 2)
            .last()
            .asString()
            .contains("second cluster");
        cluster.awaitReady(number);
        load.awaitProgress();
      }
      assertThat(cluster.view(4).formatLevel()).isEqualTo(2);

      // The only address in the client's URI.
      cluster.stop(0);
      cluster.join(5);
      assertThat(cluster.numbers(members.replace(cluster.address(0), cluster.address(5))))
          .containsExactly(1, 2, 3, 4, 5);
      for (int i = 0; i < 2; i++) {
        load.awaitProgress();
        int leader = cluster.leader();
        assertThat(cluster.numbers(members.remove(cluster.address(leader))))
            .hasSize(4 - i)
            .doesNotContain(leader);
        cluster.awaitRemoved(leader);
      }

      load.assertNothingLost();
      assertThat(load.coordinator().nodes())
          .extracting(NodeReport::address)
          .containsExactlyInAnyOrderElementsOf(
              members.list().members().stream().map(MemberList.Member::address).toList());
    }
  }

  @Test
  void s12_aClusterOfOneGrowsOnlyOnceItsNodeWouldNotBootstrapAlone() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(1)) {
      ClusterMembers members = cluster.members();
      cluster.join(1);

      assertThatThrownBy(() -> members.add(cluster.address(1)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("Remove --bootstrap");
      assertThat(members.add(cluster.address(0)).formatLevel()).isEqualTo(1);

      cluster.stop(0);
      cluster.join(0);
      cluster.awaitReady(0);
      assertThat(cluster.numbers(members.add(cluster.address(1)))).containsExactly(0, 1);
    }
  }

  @Test
  void movesAClusterOfOneToAnotherAddress() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(1);
        WriteLoad load = new WriteLoad(cluster.address(0), 1)) {
      cluster.join(1);

      MemberList list = cluster.node(0).members().replace(cluster.address(0), cluster.address(1));

      assertThat(cluster.numbers(list)).containsExactly(1);
      cluster.awaitRemoved(0);
      assertThat(cluster.members().replace(cluster.address(0), cluster.address(1))).isEqualTo(list);
      assertThatThrownBy(() -> cluster.members().replace(cluster.address(0), cluster.address(2)))
          .hasMessageContaining("is not a member");
      load.assertNothingLost();
      assertThatThrownBy(() -> cluster.join(0))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("was removed from cluster");
    }
  }

  @Test
  void aNodeThatLostItsDiskTakesItsOldPlaceAndNoOtherIsAdded() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3);
        WriteLoad load = new WriteLoad(cluster.address(0), 1)) {
      Node bystander =
          cluster.start(3, cluster.config(3).join(true).peers(cluster.addresses(0, 1, 2, 3)));
      String old = cluster.node(1).id();
      cluster.loseDisk(1);

      Node successor =
          cluster.start(
              1, cluster.config(1).bootstrap(true).join(true).peers(cluster.addresses(0, 1, 2)));

      cluster.awaitReady(1);
      assertThat(cluster.members().list().members())
          .extracting(MemberList.Member::node)
          .hasSize(3)
          .contains(successor.id())
          .doesNotContain(old);
      assertThat(bystander.cluster()).isEmpty();
      cluster.stop(2);
      load.assertNothingLost();
    }
  }

  @Test
  void theNextLeaderCompletesAReplacementThatWasInterrupted() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3)) {
      cluster.stop(2);
      NodeConfig successor = cluster.config(3).join(true).build();
      cluster.join(3);
      // Its engine cannot start, which shows only after the dead member was removed.
      try (ServerSocket taken =
          new ServerSocket(successor.raft().port(), 1, InetAddress.getLoopbackAddress())) {
        assertThat(taken.isBound()).isTrue();
        assertThatThrownBy(() -> cluster.members().replace(cluster.address(2), cluster.address(3)))
            .isInstanceOf(OutcomeUnknownException.class);
      }
      assertThat(cluster.members().list().warnings())
          .anyMatch(it -> it.contains("is not complete"));
      String follower = cluster.address(1 - cluster.leader());
      assertThatThrownBy(
              () -> cluster.members().withTimeout(Duration.ofSeconds(10)).moveLeader(follower))
          .hasMessageContaining("a membership change is");
      for (int number : List.of(0, 1, 3)) {
        cluster.stop(number);
      }

      List.of(0, 1, 3).forEach(cluster::join);

      cluster.awaitReady(3);
      assertThat(cluster.numbers(cluster.members().list())).containsExactly(0, 1, 3);
    }
  }

  @Test
  void aWorkingMemberStaysUntilASuccessorThatFailedIsBack() throws Exception {
    Logger voting = Logger.getLogger("dev.incumbent.cluster.engine.rpc.TransitionVoting");
    CompletableFuture<Void> failing = new CompletableFuture<>();
    CompletableFuture<Void> checked = new CompletableFuture<>();
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3)) {
      Node successor = cluster.join(3);
      List<String> members = Stream.of(0, 1, 2).map(it -> cluster.node(it).id()).toList();
      // The successor fails when it has caught up, before it acknowledges the joint configuration.
      voting.setFilter(_ -> {
        String thread = Thread.currentThread().getName();
        if (thread.contains(successor.id())) {
          new Thread(successor::close).start();
          failing.complete(null);
          checked.join();
        } else if (members.stream().anyMatch(thread::contains)) {
          // Otherwise the successor can receive the joint and the final one in a single batch.
          failing.join();
        }
        return true;
      });

      assertThatThrownBy(() -> cluster.members().replace(cluster.address(2), cluster.address(3)))
          .isInstanceOf(OutcomeUnknownException.class);
      assertThat(cluster.numbers(cluster.members().list())).containsExactly(0, 1, 2, 3);

      voting.setFilter(null);
      checked.complete(null);
      Await.answer(successor.stopped());
      cluster.join(3);
      cluster.awaitRemoved(2);
    } finally {
      voting.setFilter(null);
      failing.complete(null);
      checked.complete(null);
    }
  }

  @Test
  void aFollowerThatMissedEveryChangeReturnsAndARemovedOneStops() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3)) {
      ClusterMembers members = cluster.members();
      cluster.stop(0);
      cluster.join(3);
      cluster.join(4);
      assertThatThrownBy(() -> members.add(cluster.address(3)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("would miss the change");
      assertThatThrownBy(() -> members.forced().remove(cluster.address(1)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("would lose the quorum");
      assertThat(members.list().formatLevel()).isEqualTo(1);
      members.forced().replace(cluster.address(1), cluster.address(3));
      members.forced().replace(cluster.address(2), cluster.address(4));
      cluster.awaitRemoved(1);
      cluster.awaitRemoved(2);

      cluster.start(0, cluster.config(0).peers(cluster.addresses(0, 1, 2)));

      cluster.awaitReady(0);
      assertThat(members.list().failuresTolerated()).isEqualTo(1);
      cluster.stop(4);
      members.remove(cluster.address(4));
      cluster.join(4);
      cluster.awaitRemoved(4);
    }
  }

  @Test
  void s11_aCopyFromBeforeTheNodeJoinedNeitherStartsNorCountsAsAReplacement() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3)) {
      String address = cluster.address(3);
      cluster.join(3);
      Path early = Files.copy(cluster.data(3).resolve("node"), directory.resolve("early"));
      cluster.members().add(address);
      cluster.loseDisk(3);
      Files.copy(early, Files.createDirectories(cluster.data(3)).resolve("node"));

      // It waits for peers that do not exist, so only the leader can tell what is wrong.
      cluster.start(3, cluster.config(3).bootstrap(true).peers(cluster.addresses(3, 4, 5)));
      assertThatThrownBy(() -> cluster.members().replace(address, address))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("from before it joined");

      cluster.stop(3);
      Node copy = cluster.join(3);
      assertThatThrownBy(() -> copy.awaitReady(ChangingCluster.BOUND))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("from before it joined")
          .hasMessageContaining("an empty data directory");

      cluster.loseDisk(3);
      cluster.join(3);
      cluster.awaitReady(3);
    }
  }

  @Test
  void aRestoredClusterGrowsAndItsNewNodeHasTheBackupsState() throws Exception {
    Path backup = directory.resolve("backup");
    try (ChangingCluster old = new ChangingCluster(directory.resolve("old")).form(1);
        WriteLoad load = new WriteLoad(old.address(0), 1)) {
      load.assertNothingLost();
      Files.write(backup, load.coordinator().elections().backup().get().toArray());
    }
    try (ChangingCluster cluster = new ChangingCluster(directory.resolve("new"))) {
      Restore.prepare(backup, cluster.data(0));
      assertThatThrownBy(() -> cluster.join(0))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("start every restored node with NodeConfig.bootstrap");
      cluster.form(1).join(1);
      long index;
      try (Coordinator client = cluster.node(0).connect(ClientConfig.of("reader"))) {
        cluster.members().replace(cluster.address(0), cluster.address(1));
        index = client.store().get("key0", Freshness.LINEARIZABLE).get().index();
      }
      cluster.stop(1);
      cluster.join(1);
      cluster.awaitReady(1);

      try (Coordinator client = cluster.node(1).connect(ClientConfig.of("reader"))) {
        var read = client.store().get("key0", Freshness.LINEARIZABLE).get();
        assertThat(read.value()).isPresent();
        assertThat(read.index())
            .isGreaterThan(index)
            .isGreaterThan(cluster.view(1).lastCommitted());
      }
    }
  }

  @Test
  void aNewNodeCanUseTheFoundersConfiguration() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(1)) {
      NodeConfig.Builder shared =
          cluster.config(1).bootstrap(true).join(true).peers(cluster.addresses(0));
      cluster.start(1, shared);

      MemberList list = cluster.members().replace(cluster.address(0), cluster.address(1));

      assertThat(cluster.numbers(list)).containsExactly(1);
      cluster.stop(1);
      cluster.start(1, shared);
      cluster.awaitReady(1);

      cluster.awaitRemoved(0);
      assertThatThrownBy(() -> Node.check(cluster.config(0).join(true).build()))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("was removed from cluster");
    }
  }

  @Test
  void aNodeThatLostItsDiskIsAdvisedToJoin() throws Exception {
    try (ChangingCluster cluster = new ChangingCluster(directory).form(3)) {
      cluster.loseDisk(1);

      Node empty =
          cluster.start(1, cluster.config(1).bootstrap(true).peers(cluster.addresses(0, 1, 2)));

      assertThatThrownBy(() -> Await.answer(empty.stopped()))
          .hasMessageContaining("start the node with NodeConfig.join");
    }
  }

  @Test
  void rejectsNodesThatCannotJoinAndAuditsEachRequest() throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger audit = Logger.getLogger("dev.incumbent.audit");
    Handler handler =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord line) {
            if (line.getMessage().contains("client=\"ann\"")) {
              lines.add(line.getMessage());
            }
          }
        };
    audit.addHandler(handler);
    try (ChangingCluster cluster = new ChangingCluster(directory).form(1)) {
      ClusterMembers members = cluster.node(0).members().withLabel("ann");
      cluster.start(2, cluster.config(2).bootstrap(true));
      cluster.start(3, cluster.config(3).join(true).maxTtl(Duration.ofSeconds(7)));

      assertThatThrownBy(() -> members.add(cluster.address(1)))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("no node answers");
      assertThatThrownBy(() -> members.add(cluster.address(2)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("not waiting to join");
      assertThatThrownBy(() -> members.add(cluster.address(3)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("max-ttl");
      assertThatThrownBy(() -> members.remove(cluster.address(0)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("last member");
      assertThatThrownBy(() -> members.remove(cluster.address(1)))
          .isInstanceOfSatisfying(
              IncumbentException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.NOT_FOUND));
      assertThat(members.list().formatLevel()).isEqualTo(1);
      assertThat(Files.readString(cluster.data(0).resolve("node"))).startsWith("incumbent-node 1");
      cluster.join(1);
      members.forced().add(cluster.address(1));

      assertThat(Files.readString(cluster.data(0).resolve("node"))).startsWith("incumbent-node 3");
      assertThat(lines)
          .hasSize(6)
          .last()
          .asString()
          .startsWith("audit action=member-add client=\"ann\" peer=\"127.0.0.1:")
          .endsWith("new=\"" + cluster.address(1) + "\" forced=\"true\" outcome=\"done\"");
    } finally {
      audit.removeHandler(handler);
    }
  }
}
