package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.session.SessionId;
import java.util.HashSet;

/**
 * Checks L-3 from one node's inputs: a Raft leader suspects a session that has not renewed in its
 * term only after 2 s, and only if it has not heard from the previous Raft leader either. Also
 * checks L-1's exception for jobs, whose leaders it never suspects for their silence.
 */
public final class SuspicionCheck {
  private final HashSet<SessionId> renewed = new HashSet<>();
  private String previousLeader = "";
  private long readyNanos;
  private long previousAliveUntilNanos;
  private boolean maySuspect;

  public void onEvent(String ownAddress, HostEvent event, long nowNanos) {
    if (event instanceof HostEvent.LeaderKnown known) {
      previousLeader = known.leader().filter(it -> !it.equals(ownAddress)).orElse(previousLeader);
    } else if (event instanceof HostEvent.BecameReady) {
      renewed.clear();
      readyNanos = nowNanos;
      previousAliveUntilNanos = nowNanos;
      maySuspect = false;
    } else if (event instanceof HostEvent.Received it
        && it.message() instanceof ClientMessage.Renew renew) {
      renewed.add(renew.session());
    } else if (event instanceof HostEvent.PeerReceived it && isPreviousLeader(it.node())) {
      previousAliveUntilNanos = nowNanos + 3_000 * Scheduler.MILLI;
    } else if (event instanceof HostEvent.PeerConnected it && isPreviousLeader(it.node())) {
      previousAliveUntilNanos = nowNanos;
    }
    maySuspect |=
        nowNanos - readyNanos >= 2_000 * Scheduler.MILLI && nowNanos - previousAliveUntilNanos >= 0;
  }

  private boolean isPreviousLeader(String node) {
    return previousLeader.startsWith(node + ":");
  }

  public void onSubmit(LogEntry entry, StateView state) {
    for (Command command : entry.commands()) {
      if (!(command instanceof Command.EndLeadership end) || end.reason() != EndReason.SILENT) {
        continue;
      }
      if (end.election().equals(SimApplication.electionName(SimApplication.JOB))) {
        throw new ViolationException("L-1", end + " ends a job's leadership before its lease");
      }
      if (!maySuspect
          && state.election(end.election()).flatMap(it -> it.holder()).stream()
              .anyMatch(it -> it.token().equals(end.token()) && !renewed.contains(it.session()))) {
        throw new ViolationException("L-3", end + " has no cause but the Raft election");
      }
    }
  }
}
