package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.PeerMessage;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SimNetwork;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's streams to other nodes: its outgoing stream to the Raft leader, and the incoming
 * streams of its followers.
 */
final class SimPeerLinks {
  private final SimEnvironment environment;
  private final SimNode self;
  private final List<Link> incoming = new ArrayList<>();
  private @Nullable Link outgoing;
  private @Nullable SimNode leader;

  SimPeerLinks(SimEnvironment environment, SimNode self) {
    this.environment = environment;
    this.self = self;
  }

  /** A stream on which the connecting node sends, and the accepting node replies. */
  private final class Link {
    private final SimNode to;
    private final SimNetwork.Pipe requests;
    private final SimNetwork.Pipe replies;
    private boolean established;
    private boolean accepted;
    private boolean closed;

    Link(SimNode to) {
      this.to = to;
      requests = environment.network.pipe(self.machine(), to.machine());
      replies = environment.network.pipe(to.machine(), self.machine());
      if (to.machine().isUp()) {
        requests.send(() -> to.peers().accept(this));
      } else {
        self.machine().after(environment.network.delayNanos(), this::onLost);
      }
    }

    private SimNode from() {
      return self;
    }

    private void onAccepted() {
      if (!closed) {
        established = true;
        reportConnected(to.name(), incoming.stream().anyMatch(it -> it.from() == to));
      }
    }

    private void close() {
      closed = true;
      established = false;
      replies.close();
      requests.send(() -> to.peers().onClosed(this));
    }

    private void onLost() {
      if (!closed) {
        closed = true;
        established = false;
        outgoing = null;
        requests.close();
        replies.close();
        reportIfDisconnected(to);
        self.machine().after(30 * Scheduler.MILLI, SimPeerLinks.this::reopen);
      }
    }
  }

  /** Connects to the new Raft leader, unless it is unknown (null) or this node itself. */
  void setLeader(@Nullable SimNode known) {
    SimNode other = known == self ? null : known;
    if (other == leader) {
      return;
    }
    leader = other;
    Link old = outgoing;
    outgoing = null;
    if (old != null) {
      old.close();
      reportIfDisconnected(old.to);
    }
    reopen();
  }

  private void reopen() {
    if (leader != null && outgoing == null) {
      outgoing = new Link(leader);
    }
  }

  void send(String node, PeerMessage message) {
    if (message instanceof PeerMessage.Confirmed) {
      for (Link link : incoming) {
        if (link.from().name().equals(node)) {
          link.replies.send(
              () -> link.from().deliver(new HostEvent.PeerReceived(self.name(), message)));
        }
      }
    } else if (outgoing != null && outgoing.established && outgoing.to.name().equals(node)) {
      Link link = outgoing;
      link.requests.send(() -> link.to.deliver(new HostEvent.PeerReceived(self.name(), message)));
    }
  }

  private void accept(Link link) {
    boolean replacesLink = isConnectedTo(link.from());
    link.accepted = true;
    incoming.add(link);
    reportConnected(link.from().name(), replacesLink);
    link.replies.send(link::onAccepted);
  }

  private void onClosed(Link link) {
    if (incoming.remove(link)) {
      reportIfDisconnected(link.from());
    }
  }

  private boolean isConnectedTo(SimNode node) {
    return incoming.stream().anyMatch(it -> it.from() == node)
        || (outgoing != null && outgoing.established && outgoing.to == node);
  }

  private void reportConnected(String node, boolean replacesLink) {
    if (replacesLink) {
      self.deliver(new HostEvent.PeerConnected(node, false));
    }
    self.deliver(new HostEvent.PeerConnected(node, true));
  }

  private void reportIfDisconnected(SimNode node) {
    if (!isConnectedTo(node)) {
      self.deliver(new HostEvent.PeerConnected(node.name(), false));
    }
  }

  /** The node crashed. Its peers notice immediately, or later from their keepalive probes. */
  void onCrash(boolean peersNotice) {
    long delayNanos = peersNotice ? environment.network.delayNanos() : 8_000 * Scheduler.MILLI;
    for (Link link : incoming) {
      link.requests.close();
      link.from().machine().after(delayNanos, link::onLost);
    }
    incoming.clear();
    Link old = outgoing;
    if (old != null) {
      old.closed = true;
      old.replies.close();
      if (old.accepted) {
        old.to.machine().after(delayNanos, () -> old.to.peers().onClosed(old));
      }
    }
    outgoing = null;
    leader = null;
  }
}
