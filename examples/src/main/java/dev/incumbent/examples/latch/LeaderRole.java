package dev.incumbent.examples.latch;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.LeaderWatch;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Leadership;
import java.util.Optional;
import java.util.concurrent.Callable;

public final class LeaderRole {
  private final Incumbent incumbent;
  private final String election;
  private final LeadOptions options;
  private final LeaderWatch watch;
  private volatile Optional<Leadership> current = Optional.empty();

  public LeaderRole(Incumbent incumbent, String election, String address, LeadOptions options) {
    this.incumbent = incumbent;
    this.election = election;
    this.options = options.campaign(it -> it.metadata(Bytes.utf8(address)));
    this.watch = incumbent.watchLeader(election); // closed with incumbent
  }

  /** Joins the election, and rejoins it after each loss, until you close the result. */
  public Candidacy start(Runnable isLeader, Runnable notLeader) {
    return incumbent.lead(
        election,
        options,
        leadership -> {
          try {
            isLeader.run();
            current = Optional.of(leadership);
            leadership.stopSignal().await();
          } finally {
            current = Optional.empty();
            notLeader.run();
          }
        });
  }

  /** Runs one of the two on this thread. A hand-over waits for {@code asLeader}. */
  public <T> T call(Callable<T> asLeader, Callable<T> asStandby) throws Exception {
    Optional<Leadership> leadership = current.filter(it -> !it.stopSignal().isSet());
    return leadership.isPresent() ? leadership.get().call(asLeader) : asStandby.call();
  }

  /** From memory, so it can be outdated. Empty while no leader is known. */
  public Optional<String> leaderAddress() {
    return watch.findLeader().map(it -> it.metadata().toUtf8());
  }
}
