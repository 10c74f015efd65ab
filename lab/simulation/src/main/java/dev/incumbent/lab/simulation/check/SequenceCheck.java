package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.protocol.ClientMessage.Request;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the sequence numbers of one client, on which I4 rests: at most 1,024 are open, and it
 * acknowledges no campaign, withdrawal or release without a reply. A user's change may time out.
 */
public final class SequenceCheck {
  private static final int MAX_OPEN = 1_024;

  private final TreeMap<SessionId, NavigableSet<Long>> unanswered = new TreeMap<>();
  private final TreeMap<SessionId, Long> newest = new TreeMap<>();
  private final List<Operation> usersChanges = new ArrayList<>();

  public void onUsersChange(Operation operation) {
    usersChanges.add(operation);
  }

  public void onRequest(Request request) {
    NavigableSet<Long> open = of(request.session());
    // A timer can resend a request in the step that handles its reply.
    boolean isNew = request.sequence() > newest.getOrDefault(request.session(), 0L);
    newest.merge(request.session(), request.sequence(), Math::max);
    if (isNew
        && (request.operation() instanceof Operation.Campaign
            || request.operation() instanceof Operation.Cancel
            || request.operation() instanceof Operation.Release)
        && !usersChanges.contains(request.operation())) {
      open.add(request.sequence());
    }
    if (open.floor(request.acknowledged()) != null) {
      throw new ViolationException("I4", request + " acknowledges one of the pending " + open);
    }
    if (request.sequence() - request.acknowledged() > MAX_OPEN) {
      throw new ViolationException("I4", request + " exceeds the limit of open numbers");
    }
  }

  public void onReply(ServerMessage message) {
    if (message instanceof ServerMessage.Response it) {
      of(it.session()).remove(it.sequence());
    } else if (message instanceof ServerMessage.RequestRefused it) {
      of(it.session()).remove(it.sequence());
    }
  }

  private NavigableSet<Long> of(SessionId session) {
    return unanswered.computeIfAbsent(session, _ -> new TreeSet<>());
  }
}
