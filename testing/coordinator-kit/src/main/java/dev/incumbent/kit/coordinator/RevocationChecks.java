package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/** L-1 with fast failover: a fenced leadership may end before its lease, unless it opts out. */
abstract class RevocationChecks extends DegradedChecks {
  /** The time that a failure detector needs to learn a healthy client's heartbeat intervals. */
  private static final Duration DETECTOR_WARM_UP = Duration.ofSeconds(5);

  /** A read shows the leader's revocation policy, which is {@code ON_SUSPICION} if it is fenced. */
  @Test
  public final void reads_showTheRevocation() throws Exception {
    campaign(client("one"), contender("fenced"), fenced());
    Coordinator watching = client("two");
    until("the candidate leads", () -> isHolder(watching, "fenced"));
    assertThat(holder(watching).revocation()).isEqualTo(Revocation.ON_SUSPICION);
  }

  /** A fenced leadership ends without waiting for its lease when its connections close. */
  @Test
  @BackendUse.Alone
  public final void l1_closingEndsAFencedLeadershipAtOnce() throws Exception {
    Coordinator killed = client("killed");
    assumeThat(killed.capabilities().seesClosings(), "that does not detect closed connections");
    Coordinator watching = client("watching");
    leadWithSuccessorQueued(killed, fenced(), watching);
    kill(killed);
    until("the successor holds the election", () -> isHolder(watching, "next"));
    assertLastEnd(watching, EndReason.CRASHED);
  }

  /** An {@code AFTER_LEASE} leadership does not end early when its connections close. */
  @Test
  public final void l1_closingEndsNoLeadershipThatKeepsItsLease() throws Exception {
    Coordinator killed = client("killed");
    Coordinator watching = client("watching");
    leadWithSuccessorQueued(
        killed, fenced().andThen(c -> c.revocation(Revocation.AFTER_LEASE)), watching);
    kill(killed);
    watchFor(() -> isHolder(watching, "next"));
    assertThat(holder(watching).candidate()).hasToString("fenced");
  }

  /**
   * The failure detector ends a fenced leadership whose heartbeats stop, before its lease expires.
   */
  @Test
  @BackendUse.Alone
  public final void l1_silenceEndsAFencedLeadershipBeforeItsLease() throws Exception {
    Coordinator silent = client("silent");
    assumeThat(silent.capabilities().suspects(), "that has no failure detector");
    Coordinator watching = client("watching");
    leadWithSuccessorQueued(silent, fenced(), watching);
    long from = now();
    until(
        "both clients have sent heartbeats for long enough",
        () -> since(from).compareTo(DETECTOR_WARM_UP) > 0);
    cut(silent);
    until("the successor holds the election", () -> isHolder(watching, "next"));
    assertLastEnd(watching, EndReason.SILENT);
  }

  private Consumer<CampaignConfig.Builder> fenced() {
    return config -> config.fencedBy(new RecordingFence("the fence", journal, claim -> {}));
  }

  /** Elects "fenced" with a lease that outlasts the check, and queues "next" behind it. */
  private void leadWithSuccessorQueued(
      Coordinator client, Consumer<CampaignConfig.Builder> options, Coordinator watching)
      throws Exception {
    Contender first = contender("fenced");
    campaign(client, first, options);
    awaitLead(first, 1);
    Contender next = contender("next");
    campaign(client("next"), next, fenced());
    awaitQueued(watching, next);
  }

  private ElectionView.Holder holder(Coordinator client) {
    return view(client).flatMap(ElectionView::holder).orElseThrow();
  }

  private boolean isHolder(Coordinator client, String name) {
    return view(client)
        .flatMap(ElectionView::holder)
        .filter(holder -> holder.candidate().toString().equals(name))
        .isPresent();
  }

  private void assertLastEnd(Coordinator client, EndReason reason) {
    ElectionView view = view(client).orElseThrow();
    assertThat(view.history()).extracting(ElectionView.Past::reason).startsWith(reason);
  }

  private static void assumeThat(boolean supported, String without) {
    if (!supported) {
      throw new TestAbortedException("skipped for a coordinator " + without);
    }
  }
}
