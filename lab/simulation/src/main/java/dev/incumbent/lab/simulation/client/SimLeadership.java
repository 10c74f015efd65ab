package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.RenewedLease;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.LeaseCheck;
import dev.incumbent.lab.simulation.workload.KeyWork;
import dev.incumbent.lab.simulation.workload.SimWork;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One leadership in its process: claims, then works until it is told to stop or finds its time
 * over.
 */
public final class SimLeadership {
  private final SimWorld world;
  private final SimClient client;
  private final ClientAction.Promote promote;
  private final Revocation revocation;
  private final SimPromotion promotion;
  private final SimWork work;
  private SimLeases.SimLease lease;
  private @Nullable Cause signal;
  private boolean began;
  private boolean returned;

  SimLeadership(
      SimWorld world, SimClient client, ClientAction.Promote promote, SimLeases.SimLease lease) {
    this.world = world;
    this.client = client;
    this.promote = promote;
    this.lease = lease;
    revocation = client.standing().revocation(promote.candidacy());
    promotion = new SimPromotion(world, client, this);
    work = new SimWork(world, client, this);
  }

  public ClientAction.Promote promote() {
    return promote;
  }

  public FencingToken token() {
    return promote.grant().token();
  }

  CandidateName candidate() {
    return promote.grant().candidate();
  }

  public SimClient client() {
    return client;
  }

  public String election() {
    return promote.grant().election().value();
  }

  Revocation revocation() {
    return revocation;
  }

  void begin() {
    promotion.begin();
  }

  /** What it lives by; empty once it is lost. */
  public Optional<RenewedLease> lease() {
    return lease.now().renewed();
  }

  /** The fences that its candidate can claim. */
  public List<String> fences() {
    return client.standing().fences(election());
  }

  public LeaseCheck.Seen seen() {
    return new LeaseCheck.Seen(election(), token().value(), revocation, saysValid(), leadsOn());
  }

  /** Whether a clock's reading alone says that it is valid now: what the judge looks at. */
  public boolean saysValid() {
    return lease.now().remainingNanos(client.machine().clock().read()) > 0;
  }

  /** Whether its work runs and was not told to stop. */
  public boolean leadsOn() {
    return began && !returned && signal == null;
  }

  public boolean works() {
    return began && !returned;
  }

  public boolean isStopped() {
    return signal != null || remainingNanos() == 0;
  }

  public long remainingNanos() {
    return lease.remainingNanos(client.machine().clock().read());
  }

  /** The time left in which something may be begun: none once it was told to stop. */
  long nanosUntilStop() {
    return signal == null ? remainingNanos() : 0;
  }

  void promoted(Optional<Failure> failure) {
    client.tell(
        failure
            .<ClientEvent>map(why -> new ClientEvent.ClaimFailed(promote.candidacy(), token(), why))
            .orElseGet(() -> new ClientEvent.Claimed(promote.candidacy(), token())));
  }

  void lead() {
    if (remainingNanos() == 0) {
      workReturned();
      return;
    }
    began = true;
    world.judge.promotions().begins(promote.grant(), fences(), client.standing().fencing());
    world.judge.callbacks().elected(client, candidate() + "@" + election(), token().value());
    work.begin();
    if (world.scenario.shape().keys()) {
      new KeyWork(world, client, this).begin();
    }
    if (signal != null) {
      work.stop();
    }
  }

  public void workReturned() {
    if (!returned) {
      returned = true;
      client.tell(new ClientEvent.WorkReturned(promote.candidacy(), token()));
    }
  }

  /** As {@code Leadership.giveUp} does: reports first, and is invalid immediately. */
  public void giveUp() {
    client.tell(new ClientEvent.GaveUp(promote.candidacy(), token(), "the store lost the claim"));
    stop(Cause.LOST);
  }

  void freeze() {
    lease = lease.frozen();
  }

  void stop(Cause cause) {
    if (cause == Cause.LOST) {
      lease = SimLeases.SimLease.lost();
    }
    if (signal == null) {
      signal = cause;
      if (works()) {
        work.stop();
      }
    }
  }

  void ended(EndReason reason) {
    lease = SimLeases.SimLease.lost();
    if (began) {
      world.judge.callbacks().ended(client, candidate() + "@" + election(), token().value());
    }
    client.standing().over(this);
  }

  @Override
  public String toString() {
    return promote.grant().toString();
  }
}
