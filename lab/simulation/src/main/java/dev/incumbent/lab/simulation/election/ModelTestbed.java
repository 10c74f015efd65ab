package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimClock;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;

/**
 * Runs a model: its nodes, a network that keeps messages in order but loses them on a cut link, and
 * on each candidate an application that writes to the store while its node leads.
 */
final class ModelTestbed implements Testbed {
  private static final long TICK_NANOS = 50 * Scheduler.MILLI;
  private static final long WRITE_NANOS = 500 * Scheduler.MILLI;
  private static final long HEAD_START_MILLIS = 500;
  private static final long MAX_JITTER_MILLIS = 1_500;

  private record Host(ModelNode node, int site, SimMachine machine, Work work) {}

  private final Scheduler scheduler = new Scheduler();
  private final ElectionTrace trace = new ElectionTrace(scheduler);
  private final WriteHooks writes = new WriteHooks(scheduler);
  private final List<Host> hosts = new ArrayList<>();
  private final boolean[][] cut = new boolean[SERVER_SITE + 1][SERVER_SITE + 1];
  private final long[][] arrivalNanos = new long[2 * CANDIDATES][2 * CANDIDATES];
  private final SeededRandom timeouts;
  private final SeededRandom network;
  private final SeededRandom storeNetwork;
  private final boolean randomTimeouts;
  private final ModelStore store;
  private IntConsumer beforeClaim = _ -> {};
  private long lastWrite;

  ModelTestbed(long seed, ModelStore.Check check, boolean randomTimeouts) {
    timeouts = SeededRandom.of(seed, "timeouts");
    network = SeededRandom.of(seed, "network");
    // A stream of its own, so that the election is the same with and without the fence.
    storeNetwork = SeededRandom.of(seed, "store");
    this.randomTimeouts = randomTimeouts;
    store = new ModelStore(trace, check, 0);
  }

  /** Adds a node at a site. Its id is the number of nodes before it. */
  ModelTestbed add(int site, BiFunction<ModelTestbed, Integer, ModelNode> factory) {
    int id = hosts.size();
    SimMachine machine =
        new SimMachine(id, "n" + (id + 1), scheduler, new SimClock(scheduler, 0, 0, 0));
    hosts.add(new Host(factory.apply(this, id), site, machine, new Work(id)));
    return this;
  }

  /** Adds a node at each candidate's site. */
  ModelTestbed addPerSite(BiFunction<ModelTestbed, Integer, ModelNode> factory) {
    for (int site = 0; site < CANDIDATES; site++) {
      add(site, factory);
    }
    return this;
  }

  /** Runs an action on the first leader, after its election and before it sends its claim. */
  void beforeFirstClaim(IntConsumer action) {
    beforeClaim = action;
  }

  @Override
  public void run() {
    // One node starts early, so that the first election succeeds even with fixed timeouts.
    int first = timeouts.index(CANDIDATES);
    for (Host host : hosts) {
      long delayMillis = host.node.id == first ? 0 : HEAD_START_MILLIS + jitterMillis();
      host.machine.start();
      host.machine.after(delayMillis * Scheduler.MILLI, () -> tick(host));
    }
    scheduler.runUntil(ElectionTrace.END_MILLIS * Scheduler.MILLI);
  }

  private void tick(Host host) {
    host.node.tick();
    host.work.tick();
    host.machine.after(TICK_NANOS, () -> tick(host));
  }

  @Override
  public ElectionTrace trace() {
    return trace;
  }

  @Override
  public WriteHooks writes() {
    return writes;
  }

  @Override
  public void crash(int candidate) {
    machine(candidate).crash();
  }

  @Override
  public SimMachine machine(int node) {
    return hosts.get(node).machine;
  }

  @Override
  public void link(int site, int otherSite, boolean up) {
    cut[site][otherSite] = !up;
    cut[otherSite][site] = !up;
  }

  void send(int from, int to, Object message) {
    Host receiver = hosts.get(to);
    int site = hosts.get(from).site;
    if (from != to) {
      trace.add(Kind.MESSAGE, from);
    }
    if (!cut[site][receiver.site]) {
      long nanos = site == receiver.site ? 0 : latencyNanos(network);
      arrivalNanos[from][to] = Math.max(arrivalNanos[from][to], scheduler.now() + nanos);
      receiver.machine.at(arrivalNanos[from][to], () -> receiver.node.receive(from, message));
    }
  }

  static long latencyNanos(SeededRandom random) {
    return random.between(Scheduler.MILLI, 3 * Scheduler.MILLI);
  }

  long jitterMillis() {
    return randomTimeouts ? timeouts.between(0, MAX_JITTER_MILLIS) : 0;
  }

  long randomValue() {
    return timeouts.between(1, Integer.MAX_VALUE);
  }

  int site(int node) {
    return hosts.get(node).site;
  }

  Work work(int node) {
    return hosts.get(node).work;
  }

  /**
   * The application. It claims a fenced store, and then checks and writes twice a second. It
   * ignores rejections, so that the fence has no effect on the election.
   */
  final class Work {
    private final int node;
    private long token;
    private long claimedToken;
    private long nextWriteNanos;

    private Work(int node) {
      this.node = node;
    }

    boolean runs() {
      return token != 0;
    }

    void start(long newToken) {
      stop(Reason.HIGHER_TERM);
      token = newToken;
      nextWriteNanos = 0;
      trace.add(Kind.ELECTED, node, token);
      if (store.isFenced()) {
        beforeClaim.accept(node);
        beforeClaim = _ -> {};
        machine(node)
            .after(0, () -> scheduler.after(latencyNanos(storeNetwork), () -> claim(newToken)));
      }
    }

    void stop(Reason reason) {
      if (runs()) {
        trace.add(Kind.STEPPED_DOWN, node, token, reason);
        token = 0;
      }
    }

    private void claim(long offered) {
      if (store.claim(node, offered)) {
        machine(node).after(latencyNanos(storeNetwork), () -> claimedToken = offered);
      }
    }

    private void tick() {
      boolean ready = runs() && (!store.isFenced() || claimedToken == token);
      if (ready && scheduler.now() >= nextWriteNanos) {
        nextWriteNanos = scheduler.now() + WRITE_NANOS;
        long checked = token;
        writes.checked(node);
        machine(node).after(0, () -> send(checked, ++lastWrite));
      }
    }

    private void send(long checked, long write) {
      Runnable arrival = writes.sending(node, () -> store.write(node, checked, write));
      scheduler.after(latencyNanos(storeNetwork), arrival);
    }
  }
}
