package dev.incumbent.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Fence;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The stored files of each released version. Each test opens copies of its own. A version has the
 * files of its predecessor, except as stated. {@link ReleaseWriter} says how they were made.
 */
public enum Released {
  /**
   * {@code node.tgz} is the data directory of a one-node cluster at 127.0.0.1:17610, and {@code
   * backup.bin} its backup. {@code restored.tgz} is a one-node cluster restored from that backup,
   * which its identity names. {@code cluster.tgz} has three nodes that crashed: each has a
   * snapshot, a log behind it, and space for more entries.
   *
   * <p>{@code elections.db} has elections in SQLite. {@code sqlite.db}, {@code h2.sql} and {@code
   * postgresql.sql} have elections and the table of fences: {@code post} is claimed by the holder
   * of {@code billing}, {@code ledger} by an abandoned leadership, and {@code unclaimed} by none.
   * The JSON files have what {@code get --json} and {@code show --json} printed then, one line for
   * each answer.
   */
  V0_1("35dde1e"),
  /**
   * {@code node.tgz}, {@code backup.bin} and {@code elections.db} add the election {@code daily},
   * with a completed run. {@code billing} has one too, in {@code cluster.tgz} and in each database.
   * {@code restored.tgz} has format version 2 of the file {@code node}.
   *
   * <p>etcd 3.4.23, ZooKeeper, Consul 1.7.3 and Kubernetes 1.34.3 have the same elections as the
   * databases.
   */
  V0_2("7e80856c"),
  /**
   * {@code elections.db} adds {@code report} and {@code broken} ({@code --at 02:00}), and {@code
   * tick} ({@code --cron}). {@code reports.tgz} is a file fence of its election {@code files}.
   * {@code jobs.db} has elections, fences and the job table in SQLite: the jobs {@code invoices}
   * and {@code yearly} (paused), and the shard group {@code accounts}.
   *
   * <p>Redis, MongoDB, S3 (SeaweedFS) and DynamoDB (dynalite) are new.
   */
  V0_3("d789940a"),
  /**
   * {@code restored.tgz} stores its offset, in format version 4 of the file {@code node}. The
   * record format is that of 0.3, so of the stores only the SQL databases are recorded again.
   * {@code postgres.sql} has the table {@code shipment}, protected for {@code ship}, and the job
   * {@code leap}, adjusted for DST.
   */
  V0_4("65062365"),
  /** The trigger function in {@code postgres.sql} takes the advisory lock. */
  V0_5("2f0aa298"),
  /**
   * {@code postgres.sql} adds the table {@code payment}, protected for the lock group {@code
   * orders}.
   */
  V0_6("1c662c70"),
  /**
   * {@code postgres.sql} adds the table {@code refund}, protected for the wide group {@code
   * refunds}. {@code refunds.txt} has the election of its key 42, which must not change, and its
   * last token.
   */
  V0_7("7c66c5f7"),
  V0_8("ad3bf07d"),
  V0_9("502dd70a"),
  V0_10("c8d1979e"),
  /**
   * {@code postgres.sql} adds a heartbeat record, and the quiescent record of {@code quiescent},
   * whose holder died. {@code quiescent.txt} has its token.
   */
  V0_11("1a46070f"),
  V0_12("44f634b7"),
  V0_13("10b03c98");

  private final String commit;

  Released(String commit) {
    this.commit = commit;
  }

  /** Copies a file to a folder. */
  Path copy(String name, Path directory) throws IOException {
    Path copy = directory.resolve(name);
    try (InputStream in = open(name)) {
      Files.copy(in, copy);
    }
    return copy;
  }

  /** Unpacks an archive to a folder. */
  void unpack(String name, Path directory) throws Exception {
    Process tar =
        new ProcessBuilder(
                "tar", "-xzf", copy(name, directory).toString(), "-C", directory.toString())
            .inheritIO()
            .start();
    assertThat(tar.waitFor()).as("exit code of tar").isZero();
  }

  List<EarlierAnswer> answers(String... names) throws IOException {
    List<EarlierAnswer> answers = new ArrayList<>();
    for (String name : names) {
      text(name).lines().map(EarlierAnswer::parse).forEach(answers::add);
    }
    return answers;
  }

  String text(String name) throws IOException {
    try (InputStream in = open(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private InputStream open(String name) {
    String resource = "/released/" + commit + "/" + name;
    return Objects.requireNonNull(Released.class.getResourceAsStream(resource), resource);
  }

  /** A client whose sessions fit every stored cluster. A database has no maximum TTL. */
  static Coordinator connect(String uri) {
    LeaseTimings timings = LeaseTimings.ofTtl(Duration.ofSeconds(uri.startsWith("jdbc:") ? 20 : 1));
    return Coordinators.connect(
        uri, new ClientConfig(timings, "test", Optional.of(Duration.ofSeconds(30))));
  }

  /** Leads until the coordinator is closed. */
  static Leadership lead(Coordinator coordinator, String election, Fence... fences)
      throws Exception {
    CompletableFuture<Leadership> leads = new CompletableFuture<>();
    CampaignConfig config =
        CampaignConfig.of(new ElectionName(election), new CandidateName("today"))
            .fencedBy(fences)
            .build();
    Candidacy _ =
        coordinator.campaign(
            config,
            leadership -> {
              leads.complete(leadership);
              leadership.stopSignal().await();
            });
    return leads.get(60, TimeUnit.SECONDS);
  }
}
