package dev.incumbent.lab.bench.wire;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Acquires elections in one session as the real client does: it campaigns, and reports its
 * promotion after the grant.
 *
 * <p>Its callbacks run under the session's lock.
 */
final class HoldingSession implements WireSession.Listener {
  /** The coordinator accepts 1,024 unanswered requests per session. */
  private static final int WINDOW = 1_000;

  private static final CandidateName CANDIDATE = new CandidateName("holder");

  private final Queue<Operation> waiting = new ArrayDeque<>();
  private final TreeMap<Long, Operation> unanswered = new TreeMap<>();
  private final TreeSet<ElectionName> led = new TreeSet<>();
  private final Runnable granted;
  private long lastSequence;

  /** Calls {@code granted} once for each election that it wins. */
  HoldingSession(List<String> elections, Runnable granted) {
    this.granted = granted;
    elections.forEach(name -> waiting.add(campaign(new ElectionName(name))));
  }

  private static Operation campaign(ElectionName election) {
    return new Operation.Campaign(
        election, CANDIDATE, 0, Revocation.AFTER_LEASE, List.of(), "bench", Bytes.EMPTY, false, 0);
  }

  @Override
  public void opened(WireSession session) {
    session.renew();
    sendWaiting(session);
  }

  private void sendWaiting(WireSession session) {
    while (!waiting.isEmpty() && windowUsed() < WINDOW) {
      lastSequence++;
      unanswered.put(lastSequence, waiting.remove());
      send(session, lastSequence);
    }
  }

  /** The span of sequence numbers from the oldest unanswered request to the newest. */
  private long windowUsed() {
    return unanswered.isEmpty() ? 0 : lastSequence - unanswered.firstKey() + 1;
  }

  private void send(WireSession session, long sequence) {
    Operation operation = unanswered.get(sequence);
    if (operation != null) {
      session.request(sequence, unanswered.firstKey() - 1, operation);
    }
  }

  @Override
  public void attached(WireSession session) {
    List.copyOf(unanswered.keySet()).forEach(sequence -> send(session, sequence));
  }

  @Override
  public void onResponse(WireSession session, ServerMessage.Response response) {
    if (unanswered.remove(response.sequence()) != null) {
      if (response.result() instanceof OperationResult.Failed failed) {
        violated("a change was refused: " + failed.failure().message());
      }
      sendWaiting(session);
    }
  }

  @Override
  public void onEvent(WireSession session, SessionEvent event) {
    if (event instanceof SessionEvent.Granted grant) {
      recordLeadership(grant.election(), grant.token());
      sendWaiting(session);
    } else if (event instanceof SessionEvent.Ended ended) {
      violated(ended.election() + " was lost: " + ended.reason());
    }
  }

  @Override
  public void onState(WireSession session, List<ServerMessage.Held> held) {
    held.forEach(one -> recordLeadership(one.election(), one.token()));
    sendWaiting(session);
  }

  private void recordLeadership(ElectionName election, FencingToken token) {
    if (led.add(election)) {
      waiting.add(new Operation.ReportPromoted(election, token));
      granted.run();
    }
  }

  @Override
  public void renewed(WireSession session) {}

  @Override
  public void expired(WireSession session) {
    violated("a session that was renewed has ended, with " + lastSequence + " changes made in it");
  }

  @Override
  public void violated(String what) {
    System.out.println("violated - " + what);
  }
}
