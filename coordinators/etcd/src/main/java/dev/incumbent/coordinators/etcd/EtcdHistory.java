package dev.incumbent.coordinators.etcd;

import io.etcd.jetcd.Response.Header;
import java.util.Optional;

/**
 * Detects whether etcd still serves the history that this process knows, or a restored snapshot
 * whose revisions and terms are lower.
 *
 * <p>All responses here are linearizable, so within one history neither revision nor term is below
 * that of a response received before the call started. A cluster restored with another token also
 * has another id. One restored with a bumped revision is detected by its last write to an election,
 * which is older than one this process knows.
 *
 * <p>Not guaranteed: detection of a restored cluster with the same id whose revision, term and last
 * write are no older than anything this process saw. For this process, nothing was lost.
 *
 * <p>Threads: thread-safe.
 */
final class EtcdHistory {
  /**
   * What was known when a call started.
   *
   * @param number counts the histories that this process has seen
   * @param written the revision of the last write to any election that this process knows of
   */
  record Mark(int number, long cluster, long term, long revision, long written) {
    /** Identifies the history: see {@link dev.incumbent.store.Sighting#server}. */
    String name() {
      return number + "/" + Long.toHexString(cluster);
    }

    private boolean precedes(Header header, long lastWrite) {
      return (cluster == 0 || cluster == header.getClusterId())
          && term <= header.getRaftTerm()
          && revision <= header.getRevision()
          && (lastWrite == 0 || written <= lastWrite);
    }
  }

  private Mark newest = new Mark(1, 0, 0, 0, 0);

  synchronized Mark mark() {
    return newest;
  }

  /**
   * Records a watched write, so that a restore that loses it is detected as if it had been read.
   * Returns its history, or nothing if that may be another. A lagging member can serve a watch, so
   * only a response proves a restore.
   *
   * @param opened the mark when the watch was opened
   */
  synchronized Optional<Mark> notified(Mark opened, Header header, long written) {
    return opened.number() == newest.number() && opened.precedes(header, written)
        ? Optional.of(answered(opened, header, written))
        : Optional.empty();
  }

  /**
   * Records a response, and returns the history that it belongs to.
   *
   * @param begun the mark when the call started
   * @param written the revision of the last write according to the response; 0 if it shows none
   */
  synchronized Mark answered(Mark begun, Header header, long written) {
    if (begun.number() != newest.number()) {
      // The history changed during the call. The next response shows which one is current.
      return begun;
    }
    boolean same = begun.precedes(header, written);
    newest =
        new Mark(
            same ? newest.number() : newest.number() + 1,
            header.getClusterId(),
            same ? Math.max(newest.term(), header.getRaftTerm()) : header.getRaftTerm(),
            same ? Math.max(newest.revision(), header.getRevision()) : header.getRevision(),
            same ? Math.max(newest.written(), written) : written);
    return newest;
  }
}
