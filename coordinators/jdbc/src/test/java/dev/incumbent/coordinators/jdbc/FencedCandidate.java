package dev.incumbent.coordinators.jdbc;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Leading;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A fenced candidate of {@link Leading#ORDERS}, in this process or in one that can be killed. */
final class FencedCandidate implements Fence, AutoCloseable {
  final Coordinator coordinator;
  final CompletableFuture<Leadership> led = new CompletableFuture<>();
  final List<Long> claimed = new CopyOnWriteArrayList<>();

  FencedCandidate(String url, String name, Duration ttl, boolean fast) {
    this(Coordinators.connect(url, ClientConfig.of(name).withTtl(ttl)), name, fast);
  }

  FencedCandidate(Coordinator coordinator, String name, boolean fast) {
    this.coordinator = coordinator;
    CampaignConfig.Builder config =
        CampaignConfig.of(Leading.ORDERS, new CandidateName(name)).fencedBy(this);
    Candidacy _ =
        coordinator.campaign(
            (fast ? config.fastFailover() : config).build(),
            leadership -> {
              led.complete(leadership);
              leadership.stopSignal().await();
            });
  }

  /** Starts one named {@code other}, which ends with this JVM at the latest. */
  static Process start(String url, Duration ttl, boolean fast) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            FencedCandidate.class.getName(),
            url,
            ttl.toString(),
            Boolean.toString(fast))
        .redirectErrorStream(true)
        .start();
  }

  public static void main(String[] args) throws Exception {
    try (FencedCandidate candidate =
        new FencedCandidate(
            args[0], "other", Duration.parse(args[1]), Boolean.parseBoolean(args[2]))) {
      Leading.within(candidate.led);
      System.out.println("leads");
      System.in.readAllBytes();
    }
  }

  @Override
  public String name() {
    return "db";
  }

  @Override
  public void claim(Claim claim) {
    claimed.add(claim.token().value());
  }

  @Override
  public void close() {
    coordinator.close();
  }
}
