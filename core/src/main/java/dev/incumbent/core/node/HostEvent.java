package dev.incumbent.core.node;

import dev.incumbent.core.access.Principal;
import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.PeerMessage;
import java.util.List;
import java.util.Optional;

/**
 * An input to a node's session host. Events are delivered one at a time, each with the current
 * time.
 */
public sealed interface HostEvent {
  /** A visitor with one method per event, so that the compiler checks exhaustiveness. */
  interface Cases {
    void becameReady(BecameReady event);

    void lostLeadership(LostLeadership event);

    void leaderKnown(LeaderKnown event);

    void quorumSeen(QuorumSeen event);

    void members(Members event);

    void entryApplied(EntryApplied event);

    void stateInstalled(StateInstalled event);

    void submitFailed(SubmitFailed event);

    void streamOpened(StreamOpened event);

    void received(Received event);

    void roundTrip(RoundTrip event);

    void streamClosed(StreamClosed event);

    void peerReceived(PeerReceived event);

    void peerConnected(PeerConnected event);

    void congested(Congested event);

    void woken(Woken event);

    void stopping(Stopping event);
  }

  /** Calls the method of {@code cases} for this event's type. */
  void match(Cases cases);

  /** This node is the leader of {@code term}, and its state has every earlier committed entry. */
  record BecameReady(long term) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.becameReady(this);
    }
  }

  /** This node is no longer the Raft leader. */
  record LostLeadership() implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.lostLeadership(this);
    }
  }

  /** The client address of the leader of {@code term}, as far as this node knows. */
  record LeaderKnown(long term, Optional<String> leader) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.leaderKnown(this);
    }
  }

  /**
   * Whether the node is in contact with a majority. Reported on each change, at most two election
   * timeouts after the majority's last reply. It is initially false. {@link BecameReady} implies
   * true, because that follows a commit by a majority.
   */
  record QuorumSeen(boolean quorum) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.quorumSeen(this);
    }
  }

  /** The members of the Raft group, reported at startup and on each change. */
  record Members(List<Member> members) implements HostEvent {
    public Members {
      members = List.copyOf(members);
    }

    @Override
    public void match(Cases cases) {
      cases.members(this);
    }
  }

  /** A member's id and client address. */
  record Member(String node, String address) {}

  /** A log entry was applied. Reported on every node, in log order, with the resulting state. */
  record EntryApplied(ApplyResult applied, StateView state) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.entryApplied(this);
    }
  }

  /** The state was replaced by a snapshot from the leader. The skipped entries are not reported. */
  record StateInstalled(StateView state) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.stateInstalled(this);
    }
  }

  /**
   * A submitted entry failed.
   *
   * @param surelyNot whether it definitely was not and will not be appended; if false, it may still
   *     be applied
   */
  record SubmitFailed(long randomHigh, long randomLow, boolean surelyNot) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.submitFailed(this);
    }
  }

  /** A client opened a stream, which has the permissions of {@code principal}. */
  record StreamOpened(long stream, Principal principal) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.streamOpened(this);
    }
  }

  /** A client's message arrived. */
  record Received(long stream, ClientMessage message) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.received(this);
    }
  }

  /** The transport measured the network's round-trip time on a client's stream. */
  record RoundTrip(long stream, long nanos) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.roundTrip(this);
    }
  }

  /**
   * A stream was closed.
   *
   * @param byClient whether the client's side closed or reset it; false if this node did
   */
  record StreamClosed(long stream, boolean byClient, boolean forCredential) implements HostEvent {
    /** A stream that did not end because a certificate was renewed or rejected. */
    public StreamClosed(long stream, boolean byClient) {
      this(stream, byClient, false);
    }

    @Override
    public void match(Cases cases) {
      cases.streamClosed(this);
    }
  }

  /** A peer's message arrived: a follower's report, or the leader's reply. */
  record PeerReceived(String node, PeerMessage message) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.peerReceived(this);
    }
  }

  /** The stream to or from a peer has connected or disconnected. */
  record PeerConnected(String node, boolean connected) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.peerConnected(this);
    }
  }

  /** A stream's send queue has filled up ({@code true}) or drained. Streams start uncongested. */
  record Congested(long stream, boolean congested) implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.congested(this);
    }
  }

  /**
   * The time of the last {@link HostAction.WakeAt} has been reached. This event must be delivered
   * after all input that the node had received by then, even if that makes it late, because {@link
   * AwakeTime} depends on that order.
   */
  record Woken() implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.woken(this);
    }
  }

  /** The node is shutting down, so its streams are closed with a notice. */
  record Stopping() implements HostEvent {
    @Override
    public void match(Cases cases) {
      cases.stopping(this);
    }
  }
}
