package dev.incumbent.coordinators.etcd;

import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.EtcdServer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Three members of etcd, and what can befall them. One port leads to the first alone. */
final class EtcdCluster implements StoreServer {
  private final List<EtcdServer> members;

  private EtcdCluster(List<EtcdServer> members) {
    this.members = members;
  }

  /** Skips the test where etcd is not installed, but never in the build's CI. */
  static EtcdCluster begin() throws Exception {
    return new EtcdCluster(EtcdServer.cluster(3, EtcdServer.Setup.PLAIN));
  }

  List<EtcdServer> members() {
    return members;
  }

  /** The coordinator's URI with all members. */
  String uri() {
    return members.stream()
        .map(it -> "127.0.0.1:" + it.port())
        .collect(Collectors.joining(",", "etcd://", "/elections"));
  }

  /** The one that leads etcd. */
  EtcdServer leader() throws Exception {
    while (true) {
      for (EtcdServer member : members) {
        String status = member.ctl("endpoint", "status", "--write-out=json");
        String id = status.replaceFirst("(?s).*\"member_id\":(\\d+).*", "$1");
        if (status.contains("\"leader\":" + id)) {
          return member;
        }
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  /** Its leader crashes, and comes back once another leads. */
  void failOver() throws Exception {
    EtcdServer crashed = leader();
    crashed.stop();
    for (EtcdServer member : members) {
      if (!member.equals(crashed)) {
        member.awaitHealth();
      }
    }
    crashed.start();
  }

  void delete(ElectionName election) throws Exception {
    members.getFirst().ctl("del", "/elections/election:" + election);
  }

  /** Saves a snapshot; returns what puts the whole cluster back to it. */
  Step save() throws Exception {
    Path snapshot = members.getFirst().save();
    return () -> {
      stop();
      for (EtcdServer member : members) {
        member.putBack(snapshot);
      }
      start();
    };
  }

  @Override
  public int port() {
    return members.getFirst().port();
  }

  @Override
  public String url(int at) {
    return members.getFirst().url(at);
  }

  @Override
  public void stop() throws Exception {
    for (EtcdServer member : members) {
      member.stop();
    }
  }

  @Override
  public void start() throws Exception {
    for (EtcdServer member : members) {
      member.launch();
    }
    for (EtcdServer member : members) {
      member.awaitHealth();
    }
  }
}
