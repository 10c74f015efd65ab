package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jetbrains.annotations.ApiStatus;

/**
 * Runs elections among three throwaway engines in this process, so that a real election does not
 * run cold code. Loading, linking and interpreting it takes a new leader about 80 ms, during which
 * the cluster is unavailable.
 *
 * <p>The engines listen on their own loopback ports, and their entries have no effect.
 *
 * <p>Threads: the caller's, and those of the engines, which have ended when {@link #run} returns.
 */
@ApiStatus.Internal
public final class EngineWarmUp {
  private static final int ENGINES = 3;
  private static final int LEADERS = 8;
  private static final int ENTRIES = 5;
  private static final int ENTRY_BYTES = 256;
  private static final int MAX_QUEUED = 64;
  private static final int NOBODY = -1;
  private static final Duration BOUND = Duration.ofSeconds(10);

  private final Path directory;
  private final BlockingQueue<Integer> ready = new ArrayBlockingQueue<>(MAX_QUEUED);
  private final List<Engine> engines = new ArrayList<>();
  private volatile boolean stopped;

  /**
   * Creates a warm-up that can be run once.
   *
   * @param directory for the engines' files; deleted before and after the run
   */
  public EngineWarmUp(Path directory) {
    this.directory = directory;
  }

  /**
   * Runs the warm-up, which takes a second or two.
   *
   * @throws IOException if the engines could not start, or did not elect a leader in time
   * @throws InterruptedException if it was stopped
   */
  public void run() throws IOException, InterruptedException {
    GroupDirectory.deleteTree(directory);
    try {
      elect();
    } finally {
      GroupDirectory.deleteTree(directory);
    }
  }

  /** Makes {@link #run} end soon. Any thread may call it, at any time. */
  public void stop() {
    stopped = true;
    var _ = ready.offer(NOBODY);
  }

  private void requireWanted() throws InterruptedException {
    if (stopped) {
      throw new InterruptedException("the warm-up was interrupted");
    }
  }

  private void elect() throws IOException, InterruptedException {
    try {
      start();
      int leader = awaitLeader();
      for (int i = 0; i < LEADERS; i++) {
        for (int entry = 0; entry < ENTRIES; entry++) {
          submit(engines.get(leader));
        }
        var _ = engines.get(leader).transferLeadership(Optional.empty(), BOUND);
        leader = awaitLeader();
      }
      // Close the leader last, so that no follower starts an election.
      engines.add(engines.remove(leader));
    } finally {
      engines.forEach(Engine::close);
    }
  }

  private static void submit(Engine leader) throws IOException, InterruptedException {
    try {
      var _ =
          leader
              .submit(new byte[ENTRY_BYTES])
              .toCompletableFuture()
              .get(BOUND.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("a warm-up entry got no reply", e);
    }
  }

  private int awaitLeader() throws IOException, InterruptedException {
    Integer leader = ready.poll(BOUND.toNanos(), TimeUnit.NANOSECONDS);
    requireWanted();
    if (leader == null) {
      throw new IOException("no warm-up node became the leader within " + BOUND.toSeconds() + " s");
    }
    return leader;
  }

  private void start() throws IOException, InterruptedException {
    List<EnginePeer> peers = peers();
    UUID group = UUID.randomUUID();
    for (EnginePeer peer : peers) {
      requireWanted();
      EngineConfig config =
          EngineConfig.of(
              new EngineGroup(peer.nodeId(), group, peers), directory.resolve(peer.nodeId()));
      engines.add(RaftEngine.start(config, new Nothing(), new Announcer(engines.size())));
    }
  }

  private static List<EnginePeer> peers() throws IOException {
    List<EnginePeer> peers = new ArrayList<>();
    List<ServerSocket> taken = new ArrayList<>();
    try {
      for (int i = 1; i <= ENGINES; i++) {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        taken.add(socket);
        EnginePeer.HostPort address =
            new EnginePeer.HostPort(
                InetAddress.getLoopbackAddress().getHostAddress(), socket.getLocalPort());
        peers.add(new EnginePeer("warmup-" + i, address, address));
      }
    } finally {
      for (ServerSocket socket : taken) {
        socket.close();
      }
    }
    return peers;
  }

  private final class Announcer implements EngineListener {
    private final int engine;

    private Announcer(int engine) {
      this.engine = engine;
    }

    @Override
    public void onLeaderReady(long term) {
      var _ = ready.offer(engine);
    }

    @Override
    public void onLeaderLost() {}

    @Override
    public void onLeaderChanged(Optional<String> leaderNodeId, long term) {}

    @Override
    public void onFailure(Throwable why) {}
  }

  /** A stateless machine. */
  private static final class Nothing implements ReplicatedMachine {
    @Override
    public void apply(long term, long index, byte[] entry) {}

    @Override
    public View view() {
      return _ -> {};
    }

    @Override
    public void restore(InputStream snapshot, long term, long index) {}
  }
}
