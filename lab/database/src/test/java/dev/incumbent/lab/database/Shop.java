package dev.incumbent.lab.database;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.lab.database.Ledger.Entry;
import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.PerShard;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The application under test: one of each kind of work, with default settings. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@Import(Orders.class)
public class Shop {
  static final String SERVICE = "relay";
  static final String TRANSACTIONAL_JOB = "job/billing";
  static final String PLAIN_JOB = "job/mail";
  static final String GROUP = "tenants";
  static final int SHARDS = Integer.getInteger("shards", 3);
  static final long JOB_PERIOD_MILLIS = 5_000;
  static final List<String> JOBS = List.of(TRANSACTIONAL_JOB, PLAIN_JOB);

  /** The elections of all work. */
  static final List<String> WORK =
      Stream.concat(
              Stream.of(SERVICE, TRANSACTIONAL_JOB, PLAIN_JOB),
              IntStream.range(0, SHARDS).mapToObj(it -> GROUP + "/shard/" + it))
          .toList();

  static final String CRON = "*/" + JOB_PERIOD_MILLIS / 1_000 + " * * * * *";

  @Autowired private JdbcTemplate jdbc;

  @Value("${shop.replica}")
  private String replica;

  @Value("${shop.sleep}")
  private String sleep;

  public static void main(String[] arguments) throws Exception {
    new ShopControl(SpringApplication.run(Shop.class, arguments)).serve();
  }

  @Scheduled(fixedDelay = 700)
  @LeaderOnly(SERVICE)
  @Transactional
  public void relay() {
    write(0, 0.3);
  }

  @Scheduled(fixedDelay = 700)
  @PerShard(GROUP)
  @Transactional
  public void serveTenants() {
    write(0, 0.2);
  }

  /** Catching up on 30 s gives this job the longer lease that an hourly or daily one has. */
  @ClusterJob(name = "billing", cron = CRON, catchUp = 6)
  @Transactional
  public void bill(JobRun run) {
    write(run.scheduledFor().toEpochMilli(), 1);
  }

  @ClusterJob(name = "mail", cron = CRON)
  public void mail(JobRun run) {
    write(run.scheduledFor().toEpochMilli(), 1);
  }

  /** The slow statement lets faults hit work that is waiting for the database. */
  private void write(long instant, double seconds) {
    Leadership leadership = CurrentLeadership.find().orElseThrow();
    Entry entry =
        new Entry(
            leadership.election().value(),
            leadership.token().value(),
            instant,
            replica,
            System.currentTimeMillis());
    ShopControl.print("started", entry);
    jdbc.update(Ledger.INSERT, entry.work(), entry.token(), instant, replica, entry.atMillis());
    jdbc.execute("SELECT " + sleep + "(" + seconds + "), '" + entry.work() + "'");
    ShopControl.printAfterCommit("committed", entry);
  }
}
