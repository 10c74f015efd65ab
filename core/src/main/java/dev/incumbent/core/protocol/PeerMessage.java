package dev.incumbent.core.protocol;

import dev.incumbent.session.SessionId;
import java.util.List;

/**
 * A message on the dedicated stream between a node and the Raft leader. The node reports which of
 * its session attachments were closed by the client's side, and learns from the reply how fresh its
 * own state is.
 */
public sealed interface PeerMessage {
  /** One method for each kind of message, so that none is forgotten. */
  interface Cases<R> {
    R hello(Hello message);

    R attachments(Attachments message);

    R probe(Probe message);

    R confirmed(Confirmed message);
  }

  /** Takes the message apart: calls the one method of {@code cases} that is its kind's. */
  <R> R match(Cases<R> cases);

  /**
   * The handshake, first on the stream, in both directions.
   *
   * @param cluster the cluster's id, which it keeps through a restore
   * @param node who says it
   * @param formation the id that was drawn when the nodes formed their group
   * @param addressee for whom it takes the other side; empty if it does not say
   */
  record Hello(int formatVersion, String cluster, String node, String formation, String addressee)
      implements PeerMessage {
    /** One that does not say whom it looks for. */
    public Hello(int formatVersion, String cluster, String node) {
      this(formatVersion, cluster, node, cluster, "");
    }

    @Override
    public <R> R match(Cases<R> cases) {
      return cases.hello(this);
    }
  }

  /**
   * The newest attachment of each listed session at this node, told on every change, and in full
   * (in pieces) to each new leader.
   */
  record Attachments(List<Attachment> attachments) implements PeerMessage {
    public Attachments {
      attachments = List.copyOf(attachments);
    }

    @Override
    public <R> R match(Cases<R> cases) {
      return cases.attachments(this);
    }
  }

  /**
   * A session's newest attachment at the node that tells, and whether the client's side has closed
   * it.
   */
  record Attachment(SessionId session, long attachment, boolean closed) {}

  /**
   * Asks the leader to confirm itself; sent regularly, and the sign by which the leader hears the
   * node.
   */
  record Probe(long number) implements PeerMessage {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.probe(this);
    }
  }

  /**
   * The leader confirmed itself by an entry submitted after the probe arrived: a node that has
   * applied {@code index} knows everything acknowledged before it sent that probe (S-10).
   */
  record Confirmed(long number, long term, long index) implements PeerMessage {
    @Override
    public <R> R match(Cases<R> cases) {
      return cases.confirmed(this);
    }
  }
}
