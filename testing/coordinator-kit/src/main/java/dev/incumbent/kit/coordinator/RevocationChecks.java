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

/** L-1 with fast failover: a fenced leadership may end before its lease, but only if it opts in. */
abstract class RevocationChecks extends DegradedChecks {
  /** The time that a failure detector needs to learn a healthy client's heartbeat intervals. */
  private static final Duration DETECTOR_WARM_UP = Duration.ofSeconds(5);

  /** Much longer than a failure detector's threshold, and shorter than the lease. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * A read shows the leader's revocation policy, which is {@code ON_SUSPICION} if it asked for
   * that.
   */
  @Test
  public final void reads_showTheRevocation() throws Exception {
    campaign(client("one"), contender("fenced"), onSuspicion());
    Coordinator watching = client("two");
    until("the candidate leads", () -> isHolder(watching, "fenced"));
    assertThat(holder(watching).revocation()).isEqualTo(Revocation.ON_SUSPICION);
  }

  /**
   * An {@code ON_SUSPICION} leadership ends without waiting for its lease when its connections
   * close.
   */
  @Test
  @BackendUse.Alone
  public final void l1_closingEndsAFencedLeadershipAtOnce() throws Exception {
    Coordinator killed = client("killed");
    assumeThat(killed.capabilities().seesClosings(), "that does not detect closed connections");
    Coordinator watching = client("watching");
    leadWithSuccessorQueued(killed, onSuspicion(), watching);
    kill(killed);
    until("the successor holds the election", () -> isHolder(watching, "next"));
    assertLastEnd(watching, EndReason.CRASHED);
  }

  /** A fence alone does not let a leadership end early when its connections close. */
  @Test
  public final void l1_closingEndsNoLeadershipThatKeepsItsLease() throws Exception {
    Coordinator killed = client("killed");
    Coordinator watching = client("watching");
    leadWithSuccessorQueued(killed, fenced(), watching);
    assertThat(holder(watching).revocation()).isEqualTo(Revocation.AFTER_LEASE);
    kill(killed);
    watchFor(() -> isHolder(watching, "next"));
    assertThat(holder(watching).candidate()).hasToString("fenced");
  }

  /**
   * The failure detector ends an {@code ON_SUSPICION} leadership whose heartbeats stop, before its
   * lease expires.
   */
  @Test
  @BackendUse.Alone
  public final void l1_silenceEndsAFencedLeadershipBeforeItsLease() throws Exception {
    Coordinator silent = client("silent");
    assumeThat(silent.capabilities().suspects(), "that has no failure detector");
    Coordinator watching = client("watching");
    leadWithSuccessorQueued(silent, onSuspicion(), watching);
    awaitDetector();
    cut(silent);
    until("the successor holds the election", () -> isHolder(watching, "next"));
    assertLastEnd(watching, EndReason.SILENT);
  }

  /** A fence alone does not expose a leadership to the failure detector. */
  @Test
  @BackendUse.Alone
  public final void s2_silenceEndsNoLeadershipThatKeepsItsLease() throws Exception {
    Coordinator silent = client("silent");
    assumeThat(silent.capabilities().suspects(), "that has no failure detector");
    Coordinator watching = client("watching");
    leadWithSuccessorQueued(silent, fenced(), watching);
    awaitDetector();
    cut(silent);
    long from = now();
    until("the pause is over", () -> since(from).compareTo(PAUSE) > 0);
    assertThat(holder(watching).candidate()).hasToString("fenced");
  }

  private void awaitDetector() throws Exception {
    long from = now();
    until(
        "both clients have sent heartbeats for long enough",
        () -> since(from).compareTo(DETECTOR_WARM_UP) > 0);
  }

  private Consumer<CampaignConfig.Builder> onSuspicion() {
    return fenced().andThen(config -> config.revocation(Revocation.ON_SUSPICION));
  }

  private Consumer<CampaignConfig.Builder> fenced() {
    return config -> config.fencedBy(new RecordingFence("the fence", journal, _ -> {}));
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
