package dev.incumbent.coordinators.mongodb;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bson.Document;

/** A replica set of three members without authentication. Its port is that of the last primary. */
public final class MongoReplicaSet implements StoreServer, AutoCloseable {
  private final List<MongoServer> members = new ArrayList<>();
  private volatile MongoServer primary;

  public MongoReplicaSet() throws IOException {
    for (int i = 0; i < 3; i++) {
      members.add(new MongoServer("--replSet", "rs"));
      members.get(i).launch();
    }
    members.getFirst().initiate(members);
    awaitMembers();
  }

  /** Returns the URL with which the driver follows the primary by itself. */
  public String urlOfAll() {
    return members.stream()
        .map(MongoServer::host)
        .collect(Collectors.joining(",", "mongodb://", "/elections?replicaSet=rs"));
  }

  /** Returns a URL without options, with which the driver uses only that member. */
  String urlOfOne(boolean isPrimary) {
    MongoServer member =
        members.stream().filter(it -> it.equals(primary) == isPrimary).findFirst().orElseThrow();
    return "mongodb://" + member.host() + "/elections";
  }

  /** Kills the primary, and returns when another member has taken over. */
  public void killPrimary() {
    awaitPrimary();
    primary.stop();
    awaitPrimary();
  }

  void failOver() throws IOException {
    killPrimary();
    start();
  }

  private void awaitMembers() {
    for (MongoServer member : members) {
      member.await("has joined", it -> MongoServer.isPrimary(it) || it.getBoolean("secondary"));
    }
    awaitPrimary();
  }

  private void awaitPrimary() {
    Await.until(
        "a member is primary",
        () -> {
          for (MongoServer member : members) {
            if (member.isRunning() && MongoServer.isPrimary(member.run(new Document("hello", 1)))) {
              primary = member;
              return true;
            }
          }
          return false;
        });
  }

  @Override
  public int port() {
    return primary.port();
  }

  @Override
  public String url(int port) {
    return primary.url(port);
  }

  @Override
  public void start() throws IOException {
    for (MongoServer member : members) {
      if (!member.isRunning()) {
        member.launch();
      }
    }
    awaitMembers();
  }

  @Override
  public void stop() {
    members.forEach(MongoServer::stop);
  }

  @Override
  public void close() {
    stop();
  }
}
