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

/** The stored files of each released version. Each test opens copies of its own. */
public enum Released {
  V0_1("35dde1e"),
  V0_2("7e80856c"),
  V0_3("d789940a"),
  V0_4("65062365"),
  V0_5("2f0aa298"),
  V0_6("1c662c70"),
  V0_7("7c66c5f7"),
  V0_8("ad3bf07d"),
  V0_9("502dd70a"),
  V0_10("c8d1979e"),
  V0_11("1a46070f"),
  V0_12("44f634b7");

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
    Candidacy unused =
        coordinator.campaign(
            config,
            leadership -> {
              leads.complete(leadership);
              leadership.stopSignal().await();
            });
    return leads.get(60, TimeUnit.SECONDS);
  }
}
