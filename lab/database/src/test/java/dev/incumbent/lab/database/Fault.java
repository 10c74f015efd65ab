package dev.incumbent.lab.database;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.database.Deployment.Replica;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.springframework.jdbc.support.JdbcUtils;

/** What can go wrong. Injecting a fault returns the action that ends it. */
enum Fault {
  /** The primary shuts down, and is replaced. PostgreSQL only. */
  SWITCHOVER,
  /** The primary crashes, and the standby is promoted. */
  CRASH,
  /** The promoted standby lacks the last commits. */
  LOST_COMMITS,
  BLACK_HOLE,
  /** One replica keeps using the old primary. PostgreSQL only. */
  SPLIT_BRAIN,
  /** The primary becomes read-only and keeps its sessions, while new ones reach the standby. */
  DEMOTED_PRIMARY,
  /** One replica's connections fall silent, and are reset later. */
  PARTITION,
  /** The primary stops, and starts again. MariaDB is killed. */
  RESTART,
  RESTORE,
  MAX_CONNECTIONS,
  READ_ONLY,
  /** Stops PostgreSQL if it needs a new WAL segment, and MariaDB if a rollback needs a page. */
  FULL_DISK,
  LOCKED_LEDGER,
  LOCKED_INCUMBENT_TABLE,
  LOCKED_QUEUE,
  /** The pools get a new user, and the old one is dropped. */
  ROTATED_USER,
  /** Requests hold all connections of one replica, or of all. */
  EXHAUSTED_POOL,
  THREAD_SHORTAGE,
  KILLED_REPLICA,
  PAUSED_REPLICA,
  REDEPLOYED_REPLICA;

  /** The faults on the application's side. Each can accompany a fault of the database. */
  static final List<Fault> OF_APPLICATION =
      List.copyOf(EnumSet.range(ROTATED_USER, REDEPLOYED_REPLICA));

  /** How much a lagging standby or a backup lacks. */
  private static final long LOST_MILLIS = 2 * Shop.JOB_PERIOD_MILLIS;

  private static final long GRACE_MILLIS = 3_000;

  interface Repair {
    void run() throws Exception;
  }

  boolean appliesTo(Setup setup) {
    return setup.isPostgres() || !Set.of(SWITCHOVER, SPLIT_BRAIN).contains(this);
  }

  boolean losesCommits() {
    return this == LOST_COMMITS || this == RESTORE;
  }

  Repair inject(Deployment deployment, Random random) throws Exception {
    Database database = deployment.database;
    Replica victim = deployment.workerOf(Plan.pick(Shop.WORK, random));
    return switch (this) {
      case SWITCHOVER -> between(database.primary()::stop, deployment::failOver);
      case CRASH -> between(database::crash, deployment::failOver);
      case LOST_COMMITS -> loseCommits(deployment);
      case BLACK_HOLE -> blackHole(deployment);
      case SPLIT_BRAIN ->
          between(() -> deployment.split(victim), () -> deployment.endSplit(victim));
      case DEMOTED_PRIMARY -> between(() -> database.setReadOnly(true), deployment::switchOver);
      case PARTITION -> between(victim.address()::fallSilent, victim.address()::mend);
      case RESTART -> between(database.primary()::stop, database.primary()::start);
      case RESTORE -> restore(deployment);
      case MAX_CONNECTIONS -> takeAllConnections(deployment);
      case READ_ONLY ->
          between(() -> database.setReadOnly(true), () -> database.setReadOnly(false));
      case FULL_DISK -> between(database::fillDisk, database::freeDisk);
      case LOCKED_LEDGER -> lock(database, "ledger");
      case LOCKED_INCUMBENT_TABLE -> lock(database, incumbentTable(deployment.setup, random));
      case LOCKED_QUEUE -> lock(database, "incumbent_queue");
      case ROTATED_USER -> rotateUser(deployment);
      case EXHAUSTED_POOL ->
          exhaustPools(random.nextBoolean() ? deployment.replicas : List.of(victim));
      case THREAD_SHORTAGE ->
          denyThreads(deployment, random.nextBoolean() ? deployment.replicas : List.of(victim));
      case KILLED_REPLICA -> kill(deployment, victim);
      case PAUSED_REPLICA ->
          between(() -> victim.process().signal("STOP"), () -> victim.process().signal("CONT"));
      case REDEPLOYED_REPLICA -> redeploy(deployment, victim);
    };
  }

  private static Repair between(Repair start, Repair end) throws Exception {
    start.run();
    return end;
  }

  private static Repair loseCommits(Deployment deployment) throws Exception {
    deployment.database.detachStandby();
    Thread.sleep(LOST_MILLIS);
    deployment.database.crash();
    deployment.database.wakeStandby();
    return deployment::failOver;
  }

  /** The primary's host vanishes. Its connections are never reset, even after the failover. */
  private static Repair blackHole(Deployment deployment) {
    // Aim at a running job, unless another fault keeps it from running.
    long giveUpMillis = System.currentTimeMillis() + 2 * Shop.JOB_PERIOD_MILLIS;
    Await.until(() ->
        System.currentTimeMillis() > giveUpMillis
            || deployment.database.runningStatements().stream()
                .anyMatch(it -> it.endsWith(Shop.TRANSACTIONAL_JOB + "'")));
    deployment.network.link().fallSilent();
    return () -> {
      deployment.database.crash();
      deployment.failOver();
    };
  }

  /** Restores a dump into the same server, as the manual says, while the replicas keep running. */
  private static Repair restore(Deployment deployment) throws Exception {
    Path dump = deployment.directory.resolve("dump.sql");
    deployment.database.dump(dump);
    Thread.sleep(LOST_MILLIS);
    deployment.network.link().cut();
    return () -> {
      deployment.database.restore(dump);
      deployment.database.execute("UPDATE incumbent_fence SET grant_id = ''");
      deployment.network.link().mend();
    };
  }

  /** The replicas lose their connections, and another client takes every slot. */
  private static Repair takeAllConnections(Deployment deployment) throws Exception {
    String url = deployment.database.url(deployment.database.primary().port());
    List<Connection> taken = new ArrayList<>();
    deployment.network.link().cut();
    Thread.sleep(GRACE_MILLIS);
    try {
      while (true) {
        taken.add(DriverManager.getConnection(url, Database.VIEWER, Database.PASSWORD));
      }
    } catch (SQLException e) {
      // "Too many connections", in PostgreSQL and in MariaDB.
      if (!"53300".equals(e.getSQLState()) && e.getErrorCode() != 1040) {
        throw e;
      }
    }
    deployment.network.link().mend();
    return () -> taken.forEach(JdbcUtils::closeConnection);
  }

  private static String incumbentTable(Setup setup, Random random) {
    List<String> tables = List.of("incumbent_job", "incumbent_fence", "incumbent_election");
    return Plan.pick(setup.hasCluster() ? tables.subList(0, 2) : tables, random);
  }

  /** A migration blocks others also while it waits for its lock, perhaps for the whole fault. */
  private static Repair lock(Database database, String table) throws SQLException {
    Connection migration = database.connect();
    migration.setAutoCommit(false);
    Statement statement = migration.createStatement();
    var locking = new FutureTask<>(() -> statement.execute(database.lockStatement(table)));
    new Thread(locking, "migration").start();
    return () -> {
      try (migration) {
        if (locking.isDone()) {
          locking.get();
        } else {
          statement.cancel();
        }
      }
    };
  }

  private static Repair rotateUser(Deployment deployment) throws Exception {
    String old = deployment.rotateUser();
    Thread.sleep(GRACE_MILLIS);
    deployment.database.dropUser(old);
    return () -> {};
  }

  private static Repair exhaustPools(List<Replica> replicas) {
    replicas.forEach(it -> it.process().say("exhaust"));
    return () -> replicas.forEach(it -> it.process().say("release"));
  }

  /** The kernel refuses new threads, as when a container has reached its limit of processes. */
  private static Repair denyThreads(Deployment deployment, List<Replica> replicas) {
    List<Runnable> repairs = new ArrayList<>();
    for (Replica replica : replicas) {
      ChildProcess process = replica.process();
      repairs.add(ThreadLimit.impose(process.pid()));
      process.say("thread");
      Await.until(
          process.name() + " cannot start a thread",
          () -> deployment.monitor.takeThreadFailure(process.name()));
    }
    return () -> repairs.forEach(Runnable::run);
  }

  private static Repair kill(Deployment deployment, Replica victim) {
    victim.process().crash();
    deployment.replicas.remove(victim);
    return () -> deployment.awaitStart(deployment.launchReplica());
  }

  private static Repair redeploy(Deployment deployment, Replica old) throws Exception {
    deployment.awaitStart(deployment.launchReplica());
    old.process().signal("TERM");
    deployment.replicas.remove(old);
    return () ->
        Await.until(old.process().name() + " has shut down", () -> !old.process().isAlive());
  }
}
