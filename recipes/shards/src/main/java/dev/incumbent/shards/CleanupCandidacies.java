package dev.incumbent.shards;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Candidacy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * On a store only a waiting candidate ends a dead holder's lease. These candidates do only that:
 * they release the election as soon as they are elected, and take nothing from a live holder.
 *
 * <p>Threads: for the member's loop.
 */
final class CleanupCandidacies {
  private final ShardHost host;
  private final ShardHost.Role role;
  private final Map<String, Cleanup> cleanups = new TreeMap<>();

  CleanupCandidacies(ShardHost host, ShardHost.Role role) {
    this.host = host;
    this.role = role;
  }

  /** Waits in these elections and no others, according to a read that began at the given time. */
  void follow(Collection<String> elections, long askedNanos) {
    Set<String> wanted = Set.copyOf(elections);
    cleanups.values().removeIf(it -> it.finished && askedNanos - it.retryNanos > 0);
    cleanups.forEach((election, cleanup) -> {
      if (!wanted.contains(election)) {
        cleanup.close();
      }
    });
    long young = cleanups.values().stream().filter(Cleanup::isYoung).count();
    for (String election : elections) {
      if (young < ShardPace.MAX_YOUNG && !cleanups.containsKey(election)) {
        cleanups.put(election, new Cleanup(election));
        young++;
      }
    }
  }

  void closeAll() {
    follow(List.of(), host.nanos());
  }

  private final class Cleanup {
    private final long sinceNanos = host.nanos();
    private final Candidacy candidacy;
    private boolean closing;
    private boolean finished;
    private long retryNanos;

    Cleanup(String election) {
      candidacy = host.campaign(role, election, Bytes.EMPTY, CompletableFuture::completedStage);
      host.after(
          candidacy.finished(),
          () -> {
            finished = true;
            retryNanos =
                host.nanos() + ShardPace.POLL_NANOS + ShardPace.denialPauseNanos(candidacy);
          });
    }

    boolean isYoung() {
      return !finished && host.nanos() - sinceNanos < ShardPace.YOUNG_NANOS;
    }

    void close() {
      if (!closing && !finished) {
        closing = true;
        var _ = host.close(candidacy);
      }
    }
  }
}
