package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftServer;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the voters of an {@link Engine}'s group.
 *
 * <p>Threads: any; no method blocks for longer than {@link Engine#submit} does. The stages never
 * complete exceptionally.
 */
@ApiStatus.Internal
public final class Voters {
  /**
   * A follower as the leader sees it.
   *
   * @param silenceNanos the time since its last answer, or since this node became the leader
   * @param matchIndex the last entry that it is known to have; negative if none
   */
  public record Follower(long silenceNanos, long matchIndex) {}

  /** How a change ended. */
  public enum Outcome {
    COMMITTED,

    /** The new node did not catch up in time. Nothing reached the log. */
    NOT_CAUGHT_UP,

    /** This node does not lead, or no longer does, or the voters were not the expected ones. */
    UNKNOWN
  }

  private static final System.Logger LOG = System.getLogger(Voters.class.getName());

  private final RaftServer server;
  private final RaftServer.Division node;
  private final MachineAdapter machine;
  private final Submitter submitter;
  private final ContactWatch contact;
  private final List<EnginePeer> initial;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  Voters(
      RaftServer.Division node,
      Submitter submitter,
      ContactWatch contact,
      List<EnginePeer> initial) {
    this.initial = initial;
    this.server = node.getRaftServer();
    this.node = node;
    this.machine = (MachineAdapter) node.getStateMachine();
    this.submitter = submitter;
    this.contact = contact;
  }

  /** Returns the members as this node has applied them. */
  public MemberState state() {
    return machine.members().state();
  }

  /** Returns whether a change is in its joint configuration, even one of an earlier leader. */
  public boolean isChanging() {
    return !node.getRaftConf().getPreviousPeers().isEmpty();
  }

  /** Returns a follower's progress. It is meaningful only while this node leads. */
  public Optional<Follower> follower(String nodeId) {
    return contact.follower(nodeId);
  }

  /** Logs that a change follows: raises the format level, and sets the pending replacement. */
  public CompletionStage<SubmitOutcome> announce(Optional<MemberState.Replacement> replacement) {
    return submitter.submit(AppliedMembers.announcement(initial, replacement));
  }

  /**
   * Adds or removes one voter, if {@code current} still are the voters. A new one votes only after
   * it has caught up.
   *
   * <p>More than one at a time is not safe. A new Ratis leader that finds an uncommitted joint
   * configuration continues with its new half alone, so every majority of the new voters must
   * intersect every majority of the old ones.
   *
   * @throws IllegalArgumentException if the lists do not differ in exactly one voter, or {@code
   *     next} lacks this node
   * @throws IllegalStateException if no change was announced
   */
  public CompletionStage<Outcome> change(List<EnginePeer> current, List<EnginePeer> next) {
    requireOneStep(current, next);
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(RatisPeers.of(current))
            .setServersInNewConf(RatisPeers.of(next))
            .build();
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            clientId,
            node.getId(),
            node.getMemberId().getGroupId(),
            calls.incrementAndGet(),
            arguments);
    try {
      return server.setConfigurationAsync(request).handle(Voters::outcome);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.completedFuture(outcome(null, e));
    }
  }

  private void requireOneStep(List<EnginePeer> current, List<EnginePeer> next) {
    boolean nested = current.containsAll(next) || next.containsAll(current);
    boolean stays = next.stream().anyMatch(it -> it.nodeId().equals(node.getId().toString()));
    if (!nested || !stays || Math.abs(current.size() - next.size()) != 1) {
      throw new IllegalArgumentException(
          "cannot change " + current + " to " + next + ": expected one follower more or fewer");
    }
    if (state().level() < MemberState.MEMBERS_LEVEL) {
      throw new IllegalStateException("a membership change must be announced first");
    }
  }

  private static Outcome outcome(@Nullable RaftClientReply reply, @Nullable Throwable error) {
    if (reply != null && reply.isSuccess()) {
      return Outcome.COMMITTED;
    }
    Throwable why = reply != null ? reply.getException() : error;
    LOG.log(System.Logger.Level.DEBUG, "A membership change was not confirmed", why);
    Throwable cause = why instanceof CompletionException ? why.getCause() : why;
    return cause instanceof ReconfigurationTimeoutException
        ? Outcome.NOT_CAUGHT_UP
        : Outcome.UNKNOWN;
  }
}
