package dev.incumbent.lab.harness;

import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reports each grant and each end of a leadership exactly once, in order. After a resync, it
 * recovers the missed events from the election's history.
 *
 * <p>Not thread-safe.
 */
public final class GrantObserver implements ElectionObserver {
  private final Listener listener;
  private final Set<String> granted = new TreeSet<>();
  private final Set<String> ended = new TreeSet<>();

  /** Receives the grants and ends. */
  public interface Listener {
    void granted(String election, FencingToken token, GrantId grant, String candidate);

    /**
     * A leadership has ended.
     *
     * @param reason as the command line prints it, such as {@code handed-over}
     */
    void ended(String election, FencingToken token, GrantId grant, String reason);
  }

  public GrantObserver(Listener listener) {
    this.listener = listener;
  }

  @Override
  public void resync(ElectionEvent.Position at, List<ElectionView> views) {
    for (ElectionView view : views) {
      List<ElectionView.Past> oldestFirst = new ArrayList<>(view.history());
      Collections.reverse(oldestFirst);
      String election = view.election().value();
      for (ElectionView.Past past : oldestFirst) {
        grant(election, past.token(), past.grant(), past.candidate().value());
        end(election, past.token(), past.grant(), past.reason());
      }
      view.holder().ifPresent(h -> grant(election, h.token(), h.grant(), h.candidate().value()));
    }
  }

  @Override
  public void event(ElectionEvent event) {
    String election = event.election().value();
    FencingToken token = event.token().orElse(null);
    GrantId grant = event.grant().orElse(null);
    if (token == null || grant == null) {
      return;
    }
    switch (event.kind()) {
      case GRANTED -> grant(election, token, grant, event.candidate().value());
      case ENDED -> event.reason().ifPresent(reason -> end(election, token, grant, reason));
      case JOINED, LEFT, PROMOTED, WITHDRAWN, UPDATED -> {}
    }
  }

  private void grant(String election, FencingToken token, GrantId grant, String candidate) {
    if (granted.add(election + "/" + token + "/" + grant)) {
      listener.granted(election, token, grant, candidate);
    }
  }

  private void end(String election, FencingToken token, GrantId grant, EndReason reason) {
    if (ended.add(election + "/" + token + "/" + grant)) {
      String reasonName = reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
      listener.ended(election, token, grant, reasonName);
    }
  }
}
