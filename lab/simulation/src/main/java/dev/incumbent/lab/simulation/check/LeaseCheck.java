package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.session.RenewedLease;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * I7 (two leaderships of one election do not call themselves valid at once, if the older is one of
 * {@code AFTER_LEASE}; no session expires while its client's lease is valid) and I9 (a holder is
 * told to stop by its deadline, whatever the coordinator does).
 */
public final class LeaseCheck {
  /** How late a process that runs may be told: what happens at one time happens in some order. */
  static final long SLACK_NANOS = 2 * Agenda.MILLI;

  /** One leadership as its process sees it. */
  public record Seen(
      String election, long token, Revocation revocation, boolean valid, boolean leadsOn) {}

  private final List<SimLeadership> valid = new ArrayList<>();

  void check(SimWorld world, boolean judgesLeases, long nowNanos) {
    valid.clear();
    for (SimReplica process : world.processes) {
      SimClient client = process.client();
      if (client != null) {
        for (SimLeadership leadership : client.standing().leaderships()) {
          if (process.machine().runs()) {
            stopsByItsDeadline(leadership, process, nowNanos);
          }
          if (judgesLeases && leadership.saysValid()) {
            disjoint(world, leadership);
            valid.add(leadership);
          }
        }
      }
    }
  }

  /** No session expires while its client's lease is valid. */
  static void applied(SimWorld world, ApplyResult applied, CoordinatorState state) {
    for (Command command : applied.entry().commands()) {
      if (command instanceof Command.ExpireSession expiry
          && state.session(expiry.session()).isEmpty()) {
        world.processes.forEach(process -> expired(process.client(), expiry.session()));
      }
    }
  }

  /** A session expires. */
  static void expired(@Nullable SimClient client, SessionId session) {
    if (client != null
        && client.session().equals(Optional.of(session))
        && client.standing().leases().anyValid()) {
      throw new ViolationException(
          "I7", "session " + session + " expires while the lease of " + client + " is valid");
    }
  }

  private void disjoint(SimWorld world, SimLeadership added) {
    for (SimLeadership other : valid) {
      if (other.election().equals(added.election())
          && !world.judge.records().excuses(other, added)) {
        overlap(other.seen(), added.seen());
      }
    }
  }

  /** Both are valid now. */
  static void overlap(Seen one, Seen other) {
    Seen older = one.token() < other.token() ? one : other;
    if (one.token() != other.token() && older.revocation() == Revocation.AFTER_LEASE) {
      throw new ViolationException("I7", one + " and " + other + " are valid at once");
    }
  }

  private static void stopsByItsDeadline(
      SimLeadership leadership, SimReplica process, long nowNanos) {
    Optional<RenewedLease> lease = leadership.lease();
    if (leadership.leadsOn()
        && lease.isPresent()
        && nowNanos - process.machine().runsSince() > SLACK_NANOS) {
      stops(leadership.seen(), process.machine().clock().nanos() - lease.get().deadlineNanos());
    }
  }

  /**
   * @param lateNanos since when its deadline is over
   */
  static void stops(Seen seen, long lateNanos) {
    if (seen.leadsOn() && lateNanos > SLACK_NANOS) {
      throw new ViolationException(
          "I9", seen + " was not told to stop " + lateNanos + " ns after its deadline");
    }
  }
}
