package dev.incumbent.lab.simulation.renewals.host;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.core.session.RenewedLease;
import dev.incumbent.election.StopSignal;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.renewals.port.Belief;
import dev.incumbent.lab.simulation.renewals.port.Surroundings;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's leaderships and their leases. The work does nothing, and returns when told to. */
final class HostedLeaderships {
  static final String FENCE = "fence";

  private final Surroundings surroundings;
  private final Consumer<ClientEvent> client;
  private final TreeMap<Long, RenewedLease> leasesByGeneration = new TreeMap<>();
  private final TreeMap<Long, Leadership> byCandidacy = new TreeMap<>();

  HostedLeaderships(Surroundings surroundings, Consumer<ClientEvent> client) {
    this.surroundings = surroundings;
    this.client = client;
  }

  /** Ignores the actions that concern no leadership. */
  void perform(ClientAction action) {
    if (action instanceof ClientAction.LeaseMoved it) {
      leasesByGeneration.put(it.generation(), it.lease());
      surroundings.onRenewed();
    } else if (action instanceof ClientAction.LeaseLost it) {
      leasesByGeneration.remove(it.generation());
    } else if (action instanceof ClientAction.Promote it) {
      promote(it);
    } else if (action instanceof ClientAction.Lead it) {
      find(it.candidacy(), it.token()).ifPresent(Leadership::lead);
    } else if (action instanceof ClientAction.OwnLease it) {
      find(it.candidacy(), it.token()).ifPresent(found -> found.ownLease = it.lease());
    } else if (action instanceof ClientAction.AskFences it) {
      find(it.candidacy(), it.token()).ifPresent(found -> found.askFence(it.askedAt()));
    } else if (action instanceof ClientAction.Freeze it) {
      find(it.candidacy(), it.token()).ifPresent(found -> found.ownLease = found.lease());
    } else if (action instanceof ClientAction.Stop it) {
      find(it.candidacy(), it.token()).ifPresent(found -> found.stop(it.cause()));
    } else if (action instanceof ClientAction.Ended it) {
      find(it.candidacy(), it.token()).ifPresent(Leadership::end);
    }
  }

  private void promote(ClientAction.Promote action) {
    Leadership leadership = new Leadership(action.candidacy(), action.grant());
    byCandidacy.put(action.candidacy(), leadership);
    surroundings.onGranted(leadership);
    surroundings.soon(
        () -> client.accept(new ClientEvent.Claimed(action.candidacy(), action.grant().token())));
  }

  private Optional<Leadership> find(long candidacy, FencingToken token) {
    return Optional.ofNullable(byCandidacy.get(candidacy))
        .filter(it -> it.grant.token().equals(token));
  }

  private final class Leadership implements Belief {
    private final long candidacy;
    private final ClientAction.Grant grant;

    /** Replaces the generation's lease once it is frozen, or if it survives outages. */
    private @Nullable RenewedLease ownLease;

    private boolean lost;
    private boolean working;
    private boolean stopped;

    Leadership(long candidacy, ClientAction.Grant grant) {
      this.candidacy = candidacy;
      this.grant = grant;
    }

    @Override
    public String election() {
      return grant.election().value();
    }

    @Override
    public long token() {
      return grant.token().value();
    }

    @Override
    public boolean isValidIn(long nanos) {
      RenewedLease lease = lease();
      long wallMillis = surroundings.wallMillis() + nanos / 1_000_000;
      return !lost
          && lease != null
          && lease.validAt(new ClockReading(surroundings.nanos() + nanos, wallMillis));
    }

    @Nullable RenewedLease lease() {
      return ownLease != null ? ownLease : leasesByGeneration.get(grant.generation());
    }

    void lead() {
      working = true;
      if (stopped || !isValid()) {
        returnFromWork();
      }
    }

    void stop(StopSignal.Cause cause) {
      lost |= cause == StopSignal.Cause.LOST;
      stopped = true;
      if (working) {
        returnFromWork();
      }
    }

    private void returnFromWork() {
      working = false;
      surroundings.soon(
          () -> client.accept(new ClientEvent.WorkReturned(candidacy, grant.token())));
    }

    void askFence(ClockReading askedAt) {
      boolean confirms = surroundings.fenceConfirms(this);
      surroundings.soon(() -> {
        if (confirms) {
          client.accept(new ClientEvent.Confirmed(candidacy, grant.token(), FENCE, askedAt));
        } else if (isValid()) {
          client.accept(new ClientEvent.GaveUp(candidacy, grant.token(), "replaced", false));
          stop(StopSignal.Cause.LOST);
        }
      });
    }

    void end() {
      lost = true;
      byCandidacy.remove(candidacy);
      surroundings.onEnded(this);
    }

    @Override
    public String toString() {
      return grant.toString();
    }
  }
}
