package dev.incumbent.lab.bench.wire;

import dev.incumbent.lab.harness.RenewalLoad;
import dev.incumbent.lab.harness.StdinCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A process with many sessions on one connection to the Raft leader. Each is renewed again as soon
 * as its previous renewal is acknowledged. It reads these commands from stdin:
 *
 * <ul>
 *   <li>{@code open COUNT TTL_MILLIS}: opens the sessions, then prints {@code opened COUNT NANOS}.
 *   <li>{@code count MILLIS}: renews the sessions for that time, then prints {@code did COUNT
 *       NANOS}.
 * </ul>
 *
 * <p>It prints {@code lost COUNT NANOS} when the coordinator has ended a session, and {@code
 * violated - WHAT} when the coordinator has violated a guarantee.
 */
public final class RenewingSessions implements WireSession.Listener {
  private static final long RETRY_CHECK_MILLIS = 200;

  /** The number of sessions that are opened concurrently. */
  private static final int MAX_CONCURRENT = 100;

  private final NodeConnections nodes;
  private final String label;
  private final Queue<WireSession> toStart = new ConcurrentLinkedQueue<>();
  private final RenewalLoad load = new RenewalLoad();
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicInteger lost = new AtomicInteger();
  private volatile int targetCount;

  private RenewingSessions(NodeConnections nodes, String label) {
    this.nodes = nodes;
    this.label = label;
  }

  /** Takes the cluster's URI and a label for the sessions. */
  public static void main(String[] args) throws Exception {
    try (NodeConnections nodes = new NodeConnections(NodeConnections.addresses(args[0]))) {
      RenewingSessions sessions = new RenewingSessions(nodes, args[1]);
      StdinCommands.read(sessions::execute);
    }
  }

  private void execute(String[] command) throws InterruptedException {
    switch (command[0]) {
      case "open" -> open(Integer.parseInt(command[1]), Long.parseLong(command[2]));
      case "count" -> System.out.println(load.run(Long.parseLong(command[1])));
      default -> throw StdinCommands.unknown(command[0]);
    }
  }

  private void open(int count, long ttlMillis) {
    List<WireSession> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(new WireSession(nodes, label, ttlMillis, this));
    }
    toStart.addAll(all);
    targetCount = count;
    nodes.repeat(RETRY_CHECK_MILLIS, () -> all.forEach(WireSession::retryIfUnanswered));
    for (int i = 0; i < MAX_CONCURRENT; i++) {
      startNext();
    }
  }

  private void startNext() {
    WireSession next = toStart.poll();
    if (next != null) {
      next.start();
    }
  }

  @Override
  public void opened(WireSession session) {
    if (open.incrementAndGet() == targetCount) {
      System.out.println("opened " + targetCount + " " + System.nanoTime());
    }
    load.ready(session, session::renew);
    startNext();
  }

  @Override
  public void renewed(WireSession session) {
    load.acknowledged(session, session::renew);
  }

  @Override
  public void expired(WireSession session) {
    open.decrementAndGet();
    System.out.println("lost " + lost.incrementAndGet() + " " + System.nanoTime());
  }

  @Override
  public void violated(String what) {
    System.out.println("violated - " + what);
  }
}
