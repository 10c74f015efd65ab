package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.engine.rpc.PeerIdentity;
import dev.incumbent.cluster.engine.rpc.PeerTransport;
import dev.incumbent.cluster.folder.DirectorySync;
import dev.incumbent.spi.internal.Causes;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.io.IOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ExitUtils;
import org.jetbrains.annotations.ApiStatus;

/**
 * An {@link Engine} that replicates with Apache Ratis. See the interface for guarantees and
 * threading.
 *
 * <p>Errors: {@link #start} throws if the address cannot be bound, or if the directory is not
 * writable, cannot be synced, belongs to another group, or has a damaged log. For a damaged log,
 * the message names the file and the offset.
 */
@ApiStatus.Internal
public final class RaftEngine implements Engine {

  private static final System.Logger LOG = System.getLogger(RaftEngine.class.getName());

  /** How long closing waits for each of the engine's own threads. */
  private static final long CLOSE_BOUND_MILLIS = 500;

  /** How long closing waits for Ratis, which first applies all committed entries. */
  private static final long LIBRARY_BOUND_SECONDS = 30;

  private final EngineConfig config;
  private final EngineEvents events;
  private final SnapshotWriter snapshots;
  private final GroupDirectory directory;
  private final ContactWatch contact = new ContactWatch();
  private final LatencyHistogram syncs = new LatencyHistogram();
  private final SlowSyncs slowSyncs;
  private final LongConsumer onLogSync;
  private final LeaderDisk disk;
  private final AtomicBoolean diskHandOver = new AtomicBoolean();
  private final EngineListener listener;
  private final ProgressWatch progress;
  private final CatchUp catchUp;
  private final Submitter submitter;
  private final ScheduledExecutorService control;
  private final ScheduledExecutorService timer;
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private volatile Optional<ServerSocketChannel> socket = Optional.empty();
  private volatile Optional<Running> running = Optional.empty();

  /** The components that exist only once the Ratis server does. */
  private record Running(
      RaftServer server,
      RaftServer.Division node,
      StatusReader status,
      ControlRequests control,
      Voters voters,
      CommitRecorder commits,
      LeaderProcessWatch line) {}

  private RaftEngine(EngineConfig config, EngineListener listener, DirectorySync sync) {
    String nodeId = config.group().nodeId();
    this.config = config;
    this.events = new EngineEvents(listener, this::onLeader, nodeId);
    this.snapshots = new SnapshotWriter(nodeId, config.limits(), events);
    this.slowSyncs = new SlowSyncs(config.timings());
    this.onLogSync = nanos -> slowSyncs.record(syncs.record(nanos));
    this.directory =
        new GroupDirectory(config.directory(), config.group().groupId(), sync, slowSyncs);
    this.disk = new LeaderDisk(config.timings());
    this.listener = listener;
    this.progress = new ProgressWatch(config.timings().electionTimeoutMax(), System.nanoTime());
    this.catchUp = new CatchUp(config.timings());
    this.submitter = new Submitter(config.limits());
    this.control =
        Executors.newSingleThreadScheduledExecutor(EngineThreads.factory(nodeId, "control"));
    this.timer = Daemon.timer(EngineThreads.factory(nodeId, "timer"));
  }

  /**
   * Starts the node, and returns as soon as it takes part in Raft. By then the machine has been
   * restored from the newest snapshot. Later entries are applied once the node learns that they are
   * committed.
   */
  public static Engine start(
      EngineConfig config, ReplicatedMachine machine, EngineListener listener) throws IOException {
    return start(config, machine, listener, DirectorySync.system());
  }

  static Engine start(
      EngineConfig config, ReplicatedMachine machine, EngineListener listener, DirectorySync sync)
      throws IOException {
    ProcessGuard.install();
    RaftEngine engine = new RaftEngine(config, listener, sync);
    try {
      engine.open(machine);
      return engine;
    } catch (IOException | RuntimeException e) {
      engine.close();
      throw new IOException(
          "Node " + config.group().nodeId() + " cannot start: " + messageOf(e), e);
    }
  }

  private void open(ReplicatedMachine machine) throws IOException {
    directory.prepare();
    directory.check(RatisSettings.maxStoredEntryBytes(config.limits()));
    socket = Optional.of(bind(config.bind()));
    SyncMetrics.BY_MEMBER.put(memberName(), onLogSync);
    RaftServer server = server(machine);
    try {
      running = Optional.of(parts(server));
    } catch (IOException | RuntimeException e) {
      closeQuietly(server);
      throw e;
    }
    server.start();
    directory.syncAll();
    Running parts = running.orElseThrow();
    submitter.start(parts.node());
    parts.line().start();
    parts.commits().start();
    LeaderClasses.loadInBackground(nodeId());
    long tickMillis =
        Math.min(config.timings().electionTimeoutMin().toMillis() / 2, LeaderDisk.PERIOD_MILLIS);
    var _ =
        control.scheduleWithFixedDelay(this::tick, tickMillis, tickMillis, TimeUnit.MILLISECONDS);
  }

  private RaftServer server(ReplicatedMachine machine) throws IOException {
    MachineAdapter adapter =
        new MachineAdapter(
            machine,
            new MachineAdapter.Wiring(
                events, snapshots, directory, submitter::onAppend, this::fail));
    return RaftServer.newBuilder()
        .setServerId(RaftPeerId.valueOf(nodeId()))
        .setGroup(group())
        .setStateMachine(adapter)
        .setOption(RaftStorage.StartupOption.RECOVER)
        .setProperties(RatisSettings.of(config))
        .setParameters(PeerTransport.parameters(transport()))
        .build();
  }

  private PeerTransport.Settings transport() {
    EngineGroup group = config.group();

    return new PeerTransport.Settings(
        new PeerIdentity(group.groupId(), group.nodeId()),
        new EngineHooks(directory, contact, progress, this::fail),
        socket.orElseThrow(),
        config.security(),
        Math.toIntExact(config.timings().requestTimeout().toMillis()),
        RatisSettings.maxMessageBytes(config.limits()),
        EngineThreads.factory(nodeId(), "peers"),
        timer);
  }

  private Running parts(RaftServer server) throws IOException {
    RaftServer.Division node = server.getDivision(groupId());
    long turnMillis = config.timings().electionTimeoutMin().toMillis() / 3;
    return new Running(
        server,
        node,
        new StatusReader(node, snapshots, contact),
        new ControlRequests(server, node, snapshots),
        new Voters(node, submitter, contact, config.group().peers()),
        new CommitRecorder(directory, node, stopped::get),
        new LeaderProcessWatch(nodeId(), new QuickElection(server, node, turnMillis)));
  }

  private static ServerSocketChannel bind(EnginePeer.HostPort address) throws IOException {
    try {
      return PeerTransport.bind(new InetSocketAddress(address.host(), address.port()));
    } catch (IOException e) {
      throw new IOException("Raft address " + address + ": " + e.getMessage(), e);
    }
  }

  private RaftGroup group() {
    // Ratis requires a node that joins to start without peers.
    EngineGroup group = config.group();
    return RaftGroup.valueOf(
        groupId(), group.peers().contains(group.self()) ? RatisPeers.of(group.peers()) : List.of());
  }

  private String nodeId() {
    return config.group().nodeId();
  }

  private String memberName() {
    return RaftGroupMemberId.valueOf(RaftPeerId.valueOf(nodeId()), groupId()).toString();
  }

  private RaftGroupId groupId() {
    return RaftGroupId.valueOf(config.group().groupId());
  }

  @Override
  public CompletionStage<SubmitOutcome> submit(byte[] entry) {
    RaftServer.Division node = running.orElseThrow().node();
    if (progress.isStuck(System.nanoTime())
        && node.getInfo().isLeader()
        && node.getRaftLog().getLastCommittedIndex() > node.getInfo().getLastAppliedIndex()) {
      // Like heartbeats, new entries would keep the followers from electing another leader.
      return CompletableFuture.completedFuture(
          new SubmitOutcome.Refused(Optional.empty(), "this node is making no progress"));
    }
    return submitter.submit(entry);
  }

  @Override
  public EngineStatus status() {
    return running.orElseThrow().status().read(stopped.get());
  }

  @Override
  public void addLatencies(Map<String, Long> counters) {
    submitter.latency().addTo(counters, LatencyHistogram.COMMIT);
    syncs.addTo(counters, LatencyHistogram.DISK_SYNC);
    counters.put("disk.too.slow", isDiskTooSlow() ? 1L : 0L);
  }

  @Override
  public boolean isDiskTooSlow() {
    return slowSyncs.isTooSlow() && running.orElseThrow().status().voters().size() > 1;
  }

  @Override
  public Voters voters() {
    return running.orElseThrow().voters();
  }

  @Override
  public CompletionStage<Boolean> transferLeadership(Optional<String> toNodeId, Duration timeout) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    var bound =
        timer.schedule(() -> done.complete(false), timeout.toMillis(), TimeUnit.MILLISECONDS);
    try {
      control.execute(() -> transfer(toNodeId, timeout, done));
    } catch (RejectedExecutionException _) {
      done.complete(false);
    }
    return done.whenComplete((_, _) -> bound.cancel(false));
  }

  private void transfer(
      Optional<String> toNodeId, Duration timeout, CompletableFuture<Boolean> done) {
    Running parts = running.orElseThrow();
    var voters = parts.status().voters();
    Optional<String> target = toNodeId.or(() -> contact.mostCaughtUp(nodeId(), voters.values()));
    if (!parts.node().getInfo().isLeader() || target.filter(voters::containsKey).isEmpty()) {
      done.complete(false);
      return;
    }
    var _ = parts.control().transfer(target.get(), timeout).thenAccept(done::complete);
  }

  @Override
  public boolean isCaughtUp() {
    return !stopped.get()
        && catchUp.isCaughtUp(running.orElseThrow().node())
        && !progress.isStuck(System.nanoTime());
  }

  @Override
  public CompletionStage<Long> snapshot() {
    CompletableFuture<Long> done = snapshots.request();
    try {
      control.execute(() -> running.orElseThrow().control().askForSnapshot());
    } catch (RejectedExecutionException e) {
      done.completeExceptionally(new IOException("the engine is closed", e));
    }
    return done;
  }

  /**
   * Polls for what Ratis does not report: a stuck node, a lost leader, pending snapshot work, and a
   * slow disk.
   */
  private void tick() {
    try {
      Running parts = running.orElseThrow();
      checkProgress(parts.node());
      if (parts.status().leaderId().isEmpty()) {
        events.leaderKnown(Optional.empty(), parts.node().getInfo().getCurrentTerm());
      }
      if (snapshots.isPollDue()) {
        parts.control().askForSnapshot();
      }
      checkDisk(parts);
    } catch (RuntimeException
        | Error e) { // An exception that escaped would cancel the periodic task.
      Daemon.report(LOG, "A periodic check of the Raft node failed", e);
    }
  }

  private void checkDisk(Running parts) {
    if (isDiskTooSlow()) {
      slowSyncs.warn(System.nanoTime());
    }
    var log = parts.node().getRaftLog();
    long last = parts.node().getInfo().isLeader() ? log.getNextIndex() - 1 : -1;
    long replicated = contact.replicatedWithout(nodeId(), parts.status().voters().keySet());
    if (disk.shouldHandOver(last, log.getFlushIndex(), replicated, System.nanoTime())) {
      diskHandOver.set(true);
      transfer(Optional.empty(), config.timings().requestTimeout(), new CompletableFuture<>());
    }
  }

  @Override
  public boolean pollDiskHandOver() {
    return diskHandOver.getAndSet(false);
  }

  private void checkProgress(RaftServer.Division node) {
    long applied = node.getInfo().getLastAppliedIndex();
    // A follower may take long to load a snapshot, but a stall does not end with the leadership.
    boolean watched = node.getInfo().isLeader() || progress.isStuck(System.nanoTime());
    boolean due = watched && node.getRaftLog().getLastCommittedIndex() > applied;
    if (progress.check(listener.hasProgressed(), due, applied, System.nanoTime())) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Node {0} has made no progress for seconds, and leaves the Raft leadership to other"
              + " nodes. Check that its log is being read, and take a thread dump",
          nodeId());
    }
  }

  private void onLeader(Optional<String> leader, long term) {
    running.ifPresent(parts ->
        parts
            .line()
            .follow(
                leader
                    .filter(id -> !id.equals(nodeId()))
                    .map(parts.status().voters()::get)
                    .map(peer -> LeaderProcessWatch.Leader.of(peer, term))));
  }

  private void fail(Throwable why) {
    if (stopped.compareAndSet(false, true)) {
      LOG.log(System.Logger.Level.DEBUG, "Node " + nodeId() + " is stopping", why);
      events.failed(why);
      ThreadStarts.soon(
          EngineThreads.factory(nodeId(), "shutdown").newThread(this::shutDown)::start);
    }
  }

  @Override
  public void close() {
    if (stopped.compareAndSet(false, true)) {
      running.map(Running::commits).ifPresent(CommitRecorder::recordLast);
      shutDown();
    }
    if (!EngineThreads.isInside()) {
      closed.join();
    }
  }

  private void shutDown() {
    SyncMetrics.BY_MEMBER.remove(memberName(), onLogSync);
    submitter.close();
    running.map(Running::line).ifPresent(LeaderProcessWatch::close);
    running.map(Running::commits).ifPresent(CommitRecorder::close);
    control.shutdownNow();
    CompletableFuture<Boolean> ended = closeServer();
    try {
      if (!isDoneInTime(ended)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "Node {0} is closed, but some of its threads are still running, so its data"
                + " directory remains in use",
            nodeId());
      }
    } finally {
      socket.ifPresent(RaftEngine::closeQuietly);
      snapshots.close(CLOSE_BOUND_MILLIS);
      // If Ratis is closing itself concurrently, its notification could arrive too late.
      events.notLeading();
      events.close(CLOSE_BOUND_MILLIS);
      timer.shutdown();
      EngineThreads.awaitUnlessInside(timer, CLOSE_BOUND_MILLIS);
      var _ = ended.thenAccept(_ -> closeQuietly(directory));
      closed.complete(null);
    }
  }

  /**
   * Waits uninterruptibly, because the caller may need the directory as soon as closing returns.
   */
  private static boolean isDoneInTime(CompletableFuture<Boolean> ended) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIBRARY_BOUND_SECONDS);
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return ended.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
          interrupted = true;
        } catch (ExecutionException | TimeoutException _) {
          return false;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Closes Ratis on a separate thread, because it waits for its own threads without a timeout. */
  private CompletableFuture<Boolean> closeServer() {
    return CompletableFuture.runAsync(
            () -> running.map(Running::server).ifPresent(RaftEngine::closeQuietly),
            task ->
                ThreadStarts.soon(EngineThreads.factory(nodeId(), "close").newThread(task)::start))
        .handle((_, _) -> true);
  }

  private static void closeQuietly(AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      LOG.log(System.Logger.Level.DEBUG, "The Raft node did not close cleanly", e);
    }
  }

  /** Returns the message of the first exception in the chain that is not just a wrapper. */
  private static String messageOf(Throwable why) {
    return Causes.chain(why).stream()
        .filter(it -> !(it instanceof CompletionException || it instanceof ExecutionException))
        .flatMap(it -> Optional.ofNullable(it.getMessage()).stream())
        .findFirst()
        .orElseGet(() -> Causes.root(why).toString());
  }

  /**
   * Prevents Ratis from terminating the process that embeds it.
   *
   * <p>When its {@code ExitUtils} class is loaded, it installs a default uncaught exception handler
   * that calls {@code System.exit} for an exception on any thread of the application.
   */
  private static final class ProcessGuard {

    private static boolean installed;

    private ProcessGuard() {}

    static synchronized void install() {
      if (installed) {
        return;
      }
      UncaughtExceptionHandler ofTheApplication = Thread.getDefaultUncaughtExceptionHandler();
      ExitUtils.disableSystemExit();
      ExitUtils.setTerminateOnUncaughtException(false);
      Thread.setDefaultUncaughtExceptionHandler(ofTheApplication);
      installed = true;
    }
  }
}
