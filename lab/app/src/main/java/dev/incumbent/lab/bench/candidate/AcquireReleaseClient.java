package dev.incumbent.lab.bench.candidate;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.harness.BusyClients;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client that acquires its own election and releases it immediately. It checks that each token is
 * larger than the previous one (S-1).
 */
final class AcquireReleaseClient implements BusyClients.Work {
  private final Coordinator coordinator;
  private final CampaignConfig campaign;
  private long lastToken;

  AcquireReleaseClient(Coordinator coordinator, CandidateName candidate, int client) {
    this.coordinator = coordinator;
    this.campaign = CampaignConfig.of(new ElectionName("cycle-" + client), candidate).build();
  }

  @Override
  public void once() {
    AtomicLong granted = new AtomicLong();
    coordinator
        .campaign(campaign, leadership -> granted.set(leadership.token().value()))
        .finished()
        .toCompletableFuture()
        .join();
    if (granted.get() <= lastToken) {
      throw new IllegalStateException(
          "token " + granted.get() + " was granted after " + lastToken + ": S-1 is broken");
    }
    lastToken = granted.get();
  }
}
