package dev.incumbent.coordinators.etcd;

import io.etcd.jetcd.Response.Header;

/**
 * Tells whether etcd still answers from the history that this process knows, or from another: a
 * restored snapshot, whose revisions and terms begin anew further down.
 *
 * <p>Every answer here is linearizable, so in one history neither its revision nor its term is
 * below that of an answer which was there before the call began. A cluster restored under another
 * token has another id, too. One restored with a bumped revision gives itself away by the last
 * write to an election, which is older than one that this process knows.
 *
 * <p>NOT guaranteed: to see a restored cluster of the same id whose revision, term and last write
 * are no older than all that this process saw; to it nothing was lost.
 *
 * <p>Threads: safe for use by any thread.
 */
final class EtcdHistory {
  /**
   * What was known when a call began.
   *
   * @param number counts the histories that this process has seen
   * @param written the revision of the last write to any election that this process knows of
   */
  record Mark(int number, long cluster, long term, long revision, long written) {
    /** Names the history: see {@link dev.incumbent.store.Sighting#server}. */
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
   * A call was answered.
   *
   * @param begun as it was when the call began
   * @param written the revision of the last write that the answer tells of; 0 if it tells of none
   * @return the history that answered
   */
  synchronized Mark answered(Mark begun, Header header, long written) {
    if (begun.number() != newest.number()) {
      // Whichever of the two it was: the next answer shows it.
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
