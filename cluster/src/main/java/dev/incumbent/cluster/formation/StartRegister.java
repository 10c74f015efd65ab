package dev.incumbent.cluster.formation;

import dev.incumbent.cluster.folder.DataDirectory;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Checks and stores the start markers of a member's peers. It is the receiving side of {@link
 * Joining} and {@link StartMarks}.
 *
 * <p>Guarantees (S-11): a stored marker is on disk before the reply is sent. From then on, a list
 * without that marker is rejected.
 *
 * <p>Threads: thread-safe; blocks on the disk.
 */
final class StartRegister {
  private final DataDirectory directory;

  StartRegister(DataDirectory directory) {
    this.directory = directory;
  }

  FormReply answer(FormRequest.Show show) throws IOException {
    Optional<FormReply> obstacle = obstacle(show.header());
    if (obstacle.isPresent() || show.starts().isEmpty()) {
      return obstacle.orElseGet(
          () -> new FormReply.CannotVouch(false, "the request has no start marker"));
    }
    RandomId self = directory.identity().node();
    if (show.node().equals(self)) {
      return self(show.starts().getLast());
    }
    return show.header().to().equals(self)
        ? vouch(show.node(), show.starts(), show.store())
        : wrongRecipient(show.header().to());
  }

  /**
   * Gives a peer that is shutting down a new marker, so that it can later detect any earlier copy
   * of this directory.
   */
  FormReply answer(FormRequest.Leave leave) throws IOException {
    Optional<FormReply> obstacle = obstacle(leave.header());
    if (obstacle.isPresent()) {
      return obstacle.orElseThrow();
    }
    if (!leave.header().to().equals(directory.identity().node())) {
      return wrongRecipient(leave.header().to());
    }
    directory.moveMark();
    return new FormReply.Starts(directory.starts());
  }

  /** Returns a rejection if this node has no cluster, or the caller belongs to a different one. */
  private Optional<FormReply> obstacle(FormRequest.Header header) {
    Optional<FormedCluster> found = directory.identity().group();
    if (found.isEmpty()) {
      String node = "node " + directory.identity().node();
      return Optional.of(new FormReply.CannotVouch(false, node + " is not in a cluster yet"));
    }
    FormedCluster group = found.orElseThrow();
    if (!group.cluster().equals(header.cluster())) {
      return Optional.of(
          new FormReply.CannotVouch(true, front() + " belongs to cluster " + group.cluster()));
    }
    if (!group.formation().equals(header.formation())) {
      return Optional.of(
          new FormReply.CannotVouch(
              true,
              front()
                  + " belongs to another cluster with the id "
                  + group.cluster()
                  + ": at least one of the two was restored from a backup"));
    }
    // Accept a caller that is not in the list: it may have been added while this node was down.
    return Optional.empty();
  }

  private String front() {
    return directory.identity().self().front().toString();
  }

  /**
   * Answers a caller with this node's id: either this node itself, or one that runs on a copy of
   * its directory.
   */
  private FormReply self(RandomId newest) {
    List<RandomId> starts = directory.startsIncludingUnsaved();
    RandomId own = starts.getLast();
    return DataDirectory.hasMark(List.of(own), newest)
        ? new FormReply.CannotVouch(
            false, "the address of another node points to " + front() + " itself")
        : new FormReply.Copied(own);
  }

  private FormReply wrongRecipient(RandomId meant) {
    return new FormReply.CannotVouch(
        false,
        "the address of node " + meant + " points to " + front() + ", which is a different node");
  }

  /**
   * Checks that a peer's markers include the last one that was stored for it.
   *
   * @param store whether to store the newest marker if the check passes
   */
  FormReply vouch(RandomId node, List<RandomId> starts, boolean store) throws IOException {
    synchronized (directory) {
      Optional<RandomId> last = directory.lastStartOf(node);
      if (last.isPresent() && !DataDirectory.hasMark(starts, last.orElseThrow())) {
        return new FormReply.Copied(last.orElseThrow());
      }
      RandomId newest = starts.getLast();
      if (store && !last.equals(Optional.of(newest))) {
        directory.storeStartOf(node, newest);
      }
      return new FormReply.Vouched();
    }
  }
}
