package dev.incumbent.core.session;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;

/**
 * What is done about streams on which nothing comes while no node is known to lead: each may have
 * been cut without a word, as when all nodes lost their power, and then none brings the next
 * leader's word (L-2). Not for use by several threads.
 *
 * <pre>
 * a stream that is up                          done
 * silent for a greeting's time                 its node is asked how it is, which any node answers
 * still silent at two more looks               replaced
 * heard                                        nothing, until it is silent for so long again
 * </pre>
 */
final class SilentStreamProbe {
  private static final ClientTimers.Key LOOK =
      new ClientTimers.Key(ClientTimers.Kind.SILENT_STREAMS, 0);

  /** A process that was paused itself finds what arrived meanwhile after its first look. */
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

  /** Asked after everything else in every turn. */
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
