package dev.incumbent.core.session;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;

/**
 * Probes silent streams while no Raft leader is known. Each stream may have broken without notice,
 * as when all nodes lose power, and then none would announce the next leader (L-2). Not
 * thread-safe.
 *
 * <pre>
 * an open stream                   action
 * silent for the greeting timeout  request the node's status, which every node answers
 * still silent at two more checks  replace it
 * delivers a message               none, until it is silent for that long again
 * </pre>
 */
final class SilentStreamProbe {
  private static final ClientTimers.Key LOOK =
      new ClientTimers.Key(ClientTimers.Kind.SILENT_STREAMS, 0);

  /**
   * A process that was itself paused reads the messages that arrived meanwhile only after its first
   * check.
   */
  private static final int LOOKS = 3;

  private final ClientStep step;
  private final NodeLinks links;
  private final SessionProtocol session;
  private final RequestIds ids;

  SilentStreamProbe(ClientStep step, NodeLinks links, SessionProtocol session, RequestIds ids) {
    this.step = step;
    this.links = links;
    this.session = session;
    this.ids = ids;
  }

  /** Called last in every step. */
  void assess() {
    if (session.isLive() && links.main().isEmpty() && links.anyUp()) {
      step.timers().setUnlessEarlier(LOOK, step.nanos() + links.greetingNanos() / 2, this::look);
    } else {
      step.timers().cancel(LOOK);
    }
  }

  private void look() {
    links.allUp().stream()
        .filter(link -> step.nanos() - link.heardAtNanos() >= links.greetingNanos())
        .forEach(this::askOrReplace);
  }

  private void askOrReplace(NodeLink link) {
    int looks = link.countSilence();
    if (looks == 1) {
      step.send(link, new ClientMessage.Read(ids.next(), new Query.NodeStatus(), true));
    } else if (looks >= LOOKS) {
      links.drop(link, "there is no Raft leader, and this node is silent");
    }
  }
}
