package dev.incumbent.cluster.formation;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.DataDirectory;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Increments the node's start marker while it runs, and sends it to the peers, which store it
 * (S-11). A data directory that is restored from a copy then lacks the markers that peers received
 * after the copy was taken, even if the node has not restarted for months.
 *
 * <pre>
 * event                              action
 * each period                        increment, send to all peers
 * a peer starts                      send to it, so that a peer that was down can detect a copy too
 * a peer stops (StartRegister)       increment, reply with the markers
 * this node stops                    increment, send to all peers; fetch and store their markers
 * a peer has a marker missing here   the directory is a copy: reject it permanently
 * </pre>
 *
 * <p>A marker is on this node's disk before any peer sees it, so neither a crash nor a power loss
 * makes an intact directory look like a copy.
 *
 * <p>Not guaranteed: detection of a copy that was taken in the last period before its node crashed,
 * or in the last period before a peer crashed if it is restored while no other peer replies.
 *
 * <p>Threads: confined to the membership thread.
 */
final class StartMarks {
  /**
   * The interval between increments, and so the maximum age of a copy that connected peers miss.
   */
  static final Duration PERIOD = Duration.ofSeconds(5);

  private static final System.Logger LOG = System.getLogger(Membership.LOGGERS + "StartMarks");

  private final DataDirectory directory;

  private final MembershipThread thread;
  private final PeerAsking asking;
  private final StartRegister register;
  private final Refused refused;

  /** Peers with a periodic or start-triggered request in flight. Each has at most one. */
  private final TreeSet<Address> waiting = new TreeSet<>();

  private boolean written = true;

  /** Notified when a peer remembers a marker that this data directory lacks. */
  interface Refused {
    void isCopy(Address peer, RandomId lastShown);
  }

  StartMarks(DataDirectory directory, MembershipThread thread, PeerAsking asking, Refused refused) {
    this.directory = directory;

    this.thread = thread;
    this.asking = asking;
    this.register = new StartRegister(directory);
    this.refused = refused;
  }

  /** Starts the periodic increments. */
  void start(Duration period) {
    thread.after(period.toNanos(), () -> tick(period));
  }

  private void tick(Duration period) {
    start(period);
    if (!peers().isEmpty() && moveMark()) {
      peers().forEach(this::show);
    }
  }

  private boolean moveMark() {
    try {
      directory.moveMark();
      written = true;
    } catch (IOException e) {
      LOG.log(written ? Level.WARNING : Level.DEBUG, "cannot advance the start marker", e);
      written = false;
    }
    return written;
  }

  private FormedCluster group() {
    return directory.identity().group().orElseThrow();
  }

  private List<FormedCluster.Member> peers() {
    RandomId self = directory.identity().node();
    return group().members().stream().filter(member -> !member.node().equals(self)).toList();
  }

  /**
   * Sends the markers to a starting peer, which may remember a later one than the peers that
   * accepted this node's start.
   */
  void showTo(RandomId node) {
    peers().stream().filter(peer -> peer.node().equals(node)).forEach(this::show);
  }

  private void show(FormedCluster.Member peer) {
    if (waiting.add(peer.front())) {
      show(peer, () -> waiting.remove(peer.front()));
    }
  }

  private void show(FormedCluster.Member peer, Runnable done) {
    asking.ask(
        peer.front(),
        new FormRequest.Show(
            FormRequest.Header.of(group(), peer),
            directory.identity().node(),
            true,
            directory.starts()),
        reply -> {
          lacked(directory, reply).ifPresent(mark -> refused.isCopy(peer.front(), mark));
          done.run();
        },
        done);
  }

  /**
   * Returns the marker for which a peer reported a copy, but only if the directory still lacks it.
   * A reply to a request that was sent before the last increment proves nothing by itself.
   */
  static Optional<RandomId> lacked(DataDirectory directory, FormReply reply) {
    return reply instanceof FormReply.Copied copied
            && !DataDirectory.hasMark(directory.starts(), copied.lastShown())
        ? Optional.of(copied.lastShown())
        : Optional.empty();
  }

  /**
   * On shutdown, sends every peer a final marker, so that it can detect any earlier copy of this
   * directory. Also fetches and stores each peer's newest marker, to detect earlier copies of
   * theirs.
   *
   * @return completes when all peers have replied or failed
   */
  CompletionStage<Void> leave() {
    List<CompletableFuture<Void>> answers = new ArrayList<>();
    if (!peers().isEmpty() && moveMark()) {
      for (FormedCluster.Member peer : peers()) {
        CompletableFuture<Void> shown = new CompletableFuture<>();
        answers.add(shown);
        show(peer, () -> shown.complete(null));
      }
    }
    for (FormedCluster.Member peer : peers()) {
      CompletableFuture<Void> answered = new CompletableFuture<>();
      answers.add(answered);
      asking.ask(
          peer.front(),
          new FormRequest.Leave(FormRequest.Header.of(group(), peer), directory.identity().node()),
          reply -> {
            remember(peer, reply);
            answered.complete(null);
          },
          () -> answered.complete(null));
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new));
  }

  private void remember(FormedCluster.Member peer, FormReply reply) {
    try {
      if (reply instanceof FormReply.Starts own
          && !own.starts().isEmpty()
          && register.vouch(peer.node(), own.starts(), true) instanceof FormReply.Copied) {
        LOG.log(
            Level.ERROR,
            "the node at {0} is running on a copy of its data directory",
            peer.front());
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot record the start of node " + peer.node(), e);
    }
  }
}
