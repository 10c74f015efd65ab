package dev.incumbent.fence.jdbc;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.internal.SecondConnections;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * One election whose leaders write to a ledger through a fenced data source.
 *
 * @param ledger the ledger's part that is this test's alone
 */
record FencedScene(
    Scene ledger, FencedDataSource dataSource, TokenSpace space, RecordingCounters counters) {
  /** With the application's data source as it comes, and nothing claimed. */
  static FencedScene created(Database database) throws SQLException {
    return created(database, database.dataSource());
  }

  static FencedScene created(Database database, DataSource application) throws SQLException {
    return created(
        database, FencedDataSource.builder(application).claimsThrough(database.dataSource()));
  }

  static FencedScene created(Database database, FencedDataSource.Builder builder)
      throws SQLException {
    RecordingCounters counters = new RecordingCounters();
    FencedDataSource fenced = builder.counters(counters).build();
    Scene ledger = Scene.bare(database);
    fenced.create();
    return new FencedScene(
        ledger,
        fenced,
        new TokenSpace("cluster-1", new ElectionName("nightly " + UUID.randomUUID())),
        counters);
  }

  void claim(long token) {
    try {
      dataSource
          .fence()
          .claim(new Claim(space, new FencingToken(token), Scene.grant(token), () -> Scene.PLENTY));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs this as the task of the leader that has this token does. */
  <T> T lead(long token, Callable<T> work) throws Exception {
    return lead(token, () -> Scene.PLENTY, work);
  }

  <T> T lead(long token, Supplier<Duration> remaining, Callable<T> work) throws Exception {
    return CurrentLeadership.call(
        new TestLeadership(
            new FencedWriter(space, new FencingToken(token), Scene.grant(token), remaining)),
        work);
  }

  TestLeadership leadership(long token) {
    return new TestLeadership(
        new FencedWriter(space, new FencingToken(token), Scene.grant(token), () -> Scene.PLENTY));
  }

  /** Leads with a grant that no other test has, and counts its commits of changed rows. */
  Reported reported(long token) throws InterruptedException {
    GrantId grant = new GrantId(ThreadLocalRandom.current().nextLong(8, Long.MAX_VALUE), token);
    Claim claim = new Claim(space, new FencingToken(token), grant, () -> Scene.PLENTY);
    dataSource.fence().claim(claim);
    AtomicInteger commits = new AtomicInteger();
    var _ = SecondConnections.watch(grant, commits::incrementAndGet);
    return new Reported(new TestLeadership(Scene.writer(claim)), commits);
  }

  record Reported(TestLeadership work, AtomicInteger commits) {
    <T> T run(boolean isTask, Callable<T> body) throws Exception {
      return isTask ? inTask(work, body) : CurrentLeadership.call(work, body);
    }
  }

  /** Runs the work as a task that this leadership has started, on the calling thread. */
  static <T> T inTask(Leadership starter, Callable<T> work) throws Exception {
    Lineage.Scope scope = CurrentLeadership.call(starter, Lineage::capture).enter();
    try (scope) {
      return work.call();
    }
  }

  /** Writes as the task of that leader does. */
  void write(Claim writer, String effect) throws Exception {
    boolean _ =
        lead(writer, () -> FencedDataSourceContract.insert(this, effect, writer.token().value()));
  }

  /** The same in a transaction whose commit is the step. */
  Step beginWrite(Claim writer, String effect) throws Exception {
    Connection open = lead(writer, dataSource::getConnection);
    open.setAutoCommit(false);
    ledger.write(open, effect, writer.token().value());
    return () -> {
      try (open) {
        open.commit();
      }
    };
  }

  private static <T> T lead(Claim writer, Callable<T> work) throws Exception {
    return CurrentLeadership.call(new TestLeadership(Scene.writer(writer)), work);
  }

  /** What is committed. */
  Set<String> entries() throws SQLException {
    return ledger.ledger();
  }
}
