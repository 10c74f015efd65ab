package dev.incumbent.lab.bench.wire;

import dev.incumbent.lab.harness.StdinCommands;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * A process that holds many elections, at most {@value #ELECTIONS_PER_SESSION} per session.
 *
 * <p>The stdin command {@code campaign COUNT PREFIX} acquires that many more, named by the prefix
 * and a number. It prints {@code begun COUNT NANOS PREFIX}, then {@code all COUNT NANOS PREFIX}
 * when it leads all, and {@code violated - WHAT} if one is lost or rejected.
 */
public final class HeldElections {
  /** Limited because a session that reattaches receives all of its leaderships in one message. */
  private static final int ELECTIONS_PER_SESSION = 5_000;

  /** The sessions that acquire concurrently. More would only add latency to every request. */
  private static final int MAX_CONCURRENT = 8;

  /** Incumbent's default. */
  private static final long TTL_MILLIS = 5_000;

  private static final long RENEWAL_MILLIS = 1_000;
  private static final long RETRY_CHECK_MILLIS = 200;

  private final NodeConnections nodes;
  private final String label;

  private HeldElections(NodeConnections nodes, String label) {
    this.nodes = nodes;
    this.label = label;
  }

  /** Takes the cluster's URI and a label for the sessions. */
  public static void main(String[] args) throws Exception {
    try (NodeConnections nodes = new NodeConnections(NodeConnections.addresses(args[0]))) {
      HeldElections held = new HeldElections(nodes, args[1]);
      StdinCommands.read(held::execute);
    }
  }

  private void execute(String[] command) {
    if (!command[0].equals("campaign")) {
      throw StdinCommands.unknown(command[0]);
    }
    int count = Integer.parseInt(command[1]);
    String prefix = command[2];
    AtomicInteger remaining = new AtomicInteger(count);
    Queue<WireSession> waiting = new ConcurrentLinkedQueue<>();
    printEvent("begun", count, prefix);
    for (int from = 0; from < count; from += ELECTIONS_PER_SESSION) {
      List<String> names =
          IntStream.range(from, Math.min(from + ELECTIONS_PER_SESSION, count))
              .mapToObj(i -> prefix + i)
              .toList();
      waiting.add(
          session(
              names, waiting, () -> reportIfComplete(remaining.decrementAndGet(), count, prefix)));
    }
    for (int i = 0; i < MAX_CONCURRENT; i++) {
      startNext(waiting);
    }
  }

  /** Creates a session that starts the next one when it leads all of its elections. */
  private WireSession session(List<String> names, Queue<WireSession> waiting, Runnable granted) {
    AtomicInteger remaining = new AtomicInteger(names.size());
    HoldingSession holder =
        new HoldingSession(
            names,
            () -> {
              granted.run();
              if (remaining.decrementAndGet() == 0) {
                startNext(waiting);
              }
            });
    return new WireSession(nodes, label, TTL_MILLIS, holder);
  }

  private void startNext(Queue<WireSession> waiting) {
    WireSession session = waiting.poll();
    if (session != null) {
      nodes.repeat(RETRY_CHECK_MILLIS, session::retryIfUnanswered);
      nodes.repeat(RENEWAL_MILLIS, session::renew);
      nodes.schedule(0, session::start);
    }
  }

  private static void reportIfComplete(int remaining, int count, String prefix) {
    if (remaining == 0) {
      printEvent("all", count, prefix);
    }
  }

  private static void printEvent(String event, int count, String prefix) {
    System.out.println(event + " " + count + " " + System.nanoTime() + " " + prefix);
  }
}
