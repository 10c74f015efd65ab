package dev.incumbent.lab.bench.candidate;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.Fence;
import dev.incumbent.lab.harness.BusyClients;
import dev.incumbent.lab.harness.StdinCommands;
import dev.incumbent.lab.harness.SteadyWriter;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.output.Output;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A process with one fenced candidate.
 *
 * <p>It prints {@code elected TOKEN NANOS}, {@code stop TOKEN NANOS} when its work is about to
 * return, {@code ended TOKEN NANOS REASON}, and its own pauses ({@link PauseReporter}). While it
 * leads, it is idle except for these commands on stdin:
 *
 * <ul>
 *   <li>{@code write CLIENTS MILLIS}: see {@link FencedWriteClient}.
 *   <li>{@code cycle CLIENTS MILLIS}: see {@link AcquireReleaseClient}.
 *   <li>{@code fence 1 MILLIS}: see {@link FencedCounter} and {@link FencedReads}.
 *   <li>{@code begin}, {@code first NANOS} and {@code rest}: see {@link SteadyWriter}.
 *   <li>{@code try}, which also runs after the leadership has ended: see {@link PausedLeaderWrite}.
 *   <li>{@code end}, or the end of stdin: shuts down gracefully, and prints {@code finished}.
 * </ul>
 */
public final class BenchCandidate implements LeaderTask {
  public static final ElectionName ELECTION =
      new ElectionName(System.getProperty("bench.election", "bench"));

  /**
   * The TTL while the fence's cost is measured. It does not affect that cost, and is long so that
   * the lease is not lost.
   */
  public static final Duration COUNTER_TTL = Duration.ofSeconds(60);

  private static final long END_CALLBACK_SECONDS = 30;

  private final Coordinator coordinator;
  private final CandidateName name;
  private final Revocation revocation;
  private final Optional<FencedCounter> counter;
  private volatile Optional<FencedStore.Writer> lastWriter = Optional.empty();
  private volatile Optional<Leadership> leading = Optional.empty();

  /** Held from the start of a leadership until its end has been reported. */
  private final Semaphore endReported = new Semaphore(1);

  private Optional<SteadyWriter> steadyWriter = Optional.empty();

  BenchCandidate(Coordinator coordinator, String name, Revocation revocation) {
    this(coordinator, name, revocation, Optional.empty());
  }

  private BenchCandidate(
      Coordinator coordinator,
      String name,
      Revocation revocation,
      Optional<FencedCounter> counter) {
    this.coordinator = coordinator;
    this.name = new CandidateName(name);
    this.revocation = revocation;
    this.counter = counter;
  }

  /**
   * Takes the coordinator's URI, the candidate's name, its {@link Revocation} and, optionally, the
   * URL and user of the {@link FencedCounter}'s database.
   */
  public static void main(String[] args) throws InterruptedException {
    ClientConfig config = ClientConfig.of(args[1]);
    Optional<FencedCounter> counter = Optional.empty();
    if (args.length > 3) {
      counter = Optional.of(new FencedCounter(args[3], args[4]));
      config = new ClientConfig(LeaseTimings.ofTtl(COUNTER_TTL), args[1], config.timeout());
    }
    try (Coordinator coordinator = Coordinators.connect(args[0], config)) {
      new BenchCandidate(coordinator, args[1], Revocation.valueOf(args[2]), counter).run();
    }
  }

  /** Campaigns, and executes commands until {@code end}. */
  void run() throws InterruptedException {
    PauseReporter.start();
    StdinCommands.readBeside(System.in, this::execute, this::shutDown);
    campaign();
    awaitEndReported();
    System.out.println("finished");
  }

  /**
   * A candidacy finishes when its last work has returned, which can be before {@link #ended} is
   * called.
   */
  private void awaitEndReported() throws InterruptedException {
    var _ = endReported.tryAcquire(END_CALLBACK_SECONDS, TimeUnit.SECONDS);
  }

  private void shutDown() {
    steadyWriter.ifPresent(SteadyWriter::rest);
    coordinator.close();
  }

  private void execute(String[] command) throws InterruptedException {
    switch (command[0]) {
      case "begin" -> startSteadyWriter(lastWriter.orElseThrow());
      case "first" -> steadyWriter.ifPresent(s -> s.tellFirstAfter(Long.parseLong(command[1])));
      case "rest" -> steadyWriter.ifPresent(SteadyWriter::rest);
      case "try" ->
          PausedLeaderWrite.attempt(
              coordinator.store(), lastWriter.orElseThrow(), System.out::println);
      default -> runAndReport(command);
    }
  }

  private void runAndReport(String[] command) {
    try {
      System.out.println(runWorkload(command));
    } catch (RuntimeException e) {
      System.out.println("failed " + e);
      throw e;
    }
  }

  private void startSteadyWriter(FencedStore.Writer writer) {
    steadyWriter.ifPresent(SteadyWriter::rest);
    FencedWriteClient client = new FencedWriteClient(coordinator.store(), writer, 0);
    steadyWriter = Optional.of(SteadyWriter.begin(client, System.out::println));
  }

  private String runWorkload(String[] command) {
    int clients = Integer.parseInt(command[1]);
    long millis = Long.parseLong(command[2]);
    Leadership current = leading.orElseThrow(() -> new IllegalStateException("leads no more"));
    FencedStore.Writer writer = FencedStore.Writer.of(current);
    return switch (command[0]) {
      case "write" ->
          BusyClients.run(
              clients, millis, i -> new FencedWriteClient(coordinator.store(), writer, i));
      case "cycle" ->
          BusyClients.run(clients, millis, i -> new AcquireReleaseClient(coordinator, name, i));
      case "fence" -> compare(counter.orElseThrow(), current, millis);
      default -> throw StdinCommands.unknown(command[0]);
    };
  }

  private static String compare(FencedCounter counter, Leadership current, long millis) {
    FencedCounter.Times times = counter.compare(current, millis / 2);
    FencedReads.CpuTimes reads = counter.reads().compare(current, millis / 2);
    return "did %s %s %s %s %s %s %s"
        .formatted(
            times.plainNanos(),
            times.fencedNanos(),
            times.emptyNanos(),
            times.protectedNanos(),
            reads.poolNanos(),
            reads.withoutLeadershipNanos(),
            reads.leaderNanos());
  }

  private void campaign() {
    Fence store = coordinator.store().asFence();
    CampaignConfig.Builder campaign = CampaignConfig.of(ELECTION, name).revocation(revocation);
    counter.ifPresentOrElse(
        c -> campaign.fencedBy(store, c.fence(), c.reads().dataSource().fence()),
        () -> campaign.fencedBy(store));
    coordinator.campaign(campaign.build(), this).finished().toCompletableFuture().join();
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    endReported.acquire();
    lastWriter = Optional.of(FencedStore.Writer.of(leadership));
    leading = Optional.of(leadership);
    printEvent("elected", leadership, ""); // Last, because the next command can follow immediately.
    leadership.stopSignal().await();
    leading = Optional.empty();
    printEvent("stop", leadership, "");
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    printEvent("ended", leadership, " " + Output.word(reason));
    endReported.release();
  }

  private static void printEvent(String event, Leadership leadership, String suffix) {
    System.out.println(event + " " + leadership.token() + " " + System.nanoTime() + suffix);
  }
}
