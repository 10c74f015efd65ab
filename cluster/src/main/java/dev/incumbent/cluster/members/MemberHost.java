package dev.incumbent.cluster.members;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jetbrains.annotations.ApiStatus;

/** What the {@link MemberService} needs from its node. Threads: any; no method blocks. */
@ApiStatus.Internal
public interface MemberHost {
  /** Returns the node's id and addresses. */
  FormedCluster.Member self();

  /** Returns whether the node was started with {@code join}. */
  boolean joins();

  /** Returns whether the node should be the Raft leader. */
  boolean isPreferredLeader();

  /** Returns whether the node would form its own cluster if its data directory were empty. */
  boolean bootstrapsAlone();

  /** Returns the configured peers, which may be out of date. */
  List<Address> configuredPeers();

  /** Returns the maximum election timeout. */
  Duration electionTimeout();

  /** Returns how many messages have arrived on the streams that clients and followers opened. */
  long messagesReceived();

  /** Returns the node's engine, once it is running. */
  Optional<Engine> engine();

  /** Returns the state's index before the log's first entry. Called only while the engine runs. */
  long baseIndex();

  /** Returns why the node's configuration conflicts with the cluster's settings, if it does. */
  Optional<String> conflictWith(FormedCluster group);

  /**
   * Returns the client connections with ids above {@code afterId}, as many as fit into a message.
   */
  CompletableFuture<List<ConnectedClient>> clients(long afterId);

  /** Reports why a majority of the members has lost its data, or empty once that is resolved. */
  void majorityLost(Optional<String> why);

  /** The stored member list may have changed. */
  void membersChanged();

  /** The node was removed, and must shut down gracefully. */
  void removed();

  /** The node cannot continue. */
  void fail(Throwable why);

  /** Writes one line to the audit log; {@code credential} is empty without TLS. */
  void audit(
      String action,
      String client,
      String peer,
      String credential,
      Map<String, String> fields,
      String outcome);
}
