package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.cluster.SimNode;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.session.SessionId;
import java.util.HashSet;

/**
 * L-3, from one node's inputs: a Raft leader suspects a session that has not renewed in its term
 * only after 2 s, and only if it did not hear from the previous Raft leader either.
 */
public final class SilenceCheck {
  private final HashSet<SessionId> renewed = new HashSet<>();
  private String previous = "";
  private long readyNanos;
  private long heardUntilNanos;
  private boolean hasCause;

  public void told(SimNode node, HostEvent event, long now) {
    if (event instanceof HostEvent.LeaderKnown known) {
      previous = known.leader().filter(it -> !it.equals(node.address())).orElse(previous);
    } else if (event instanceof HostEvent.BecameReady) {
      renewed.clear();
      readyNanos = now;
      heardUntilNanos = now;
      hasCause = false;
    } else if (event instanceof HostEvent.Received it
        && it.message() instanceof ClientMessage.Renew renew) {
      renewed.add(renew.session());
    } else if (event instanceof HostEvent.PeerReceived it && isPrevious(it.node())) {
      heardUntilNanos = now + 3_000 * Agenda.MILLI;
    } else if (event instanceof HostEvent.PeerConnected it && isPrevious(it.node())) {
      heardUntilNanos = now;
    }
    hasCause |= now - readyNanos >= 2_000 * Agenda.MILLI && now - heardUntilNanos >= 0;
  }

  private boolean isPrevious(String node) {
    return previous.startsWith(node + ":");
  }

  public void submitted(LogEntry entry, StateView state) {
    for (Command command : entry.commands()) {
      if (!hasCause
          && command instanceof Command.EndLeadership end
          && end.reason() == EndReason.SILENT
          && state.election(end.election()).flatMap(it -> it.holder()).stream()
              .anyMatch(it -> it.token().equals(end.token()) && !renewed.contains(it.session()))) {
        throw new ViolationException("L-3", end + " has no cause but the Raft election");
      }
    }
  }
}
