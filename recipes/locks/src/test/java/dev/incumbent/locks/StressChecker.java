package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The fence of a stress run. It also checks each body that starts against the earlier ones (K-1).
 */
final class StressChecker implements Fence {
  private final Set<GrantId> claimed = new HashSet<>();
  private final Map<ElectionName, Leadership> newest = new HashMap<>();
  private int bodies;

  @Override
  public String name() {
    return "checker";
  }

  @Override
  public boolean hasScopePerElection() {
    return true;
  }

  @Override
  public synchronized void claim(Claim claim) {
    claimed.add(claim.grant());
  }

  synchronized void entered(Leadership lock) {
    assertThat(claimed.remove(lock.grant())).as("%s is claimed and unused", lock).isTrue();
    Leadership before = newest.get(lock.election());
    // The thread may have been paused for longer than the lease.
    if (lock.remaining().isZero()) {
      return;
    }
    if (before != null) {
      assertThat(before.remaining()).as("%s, beside %s", before, lock).isZero();
      assertThat(lock.token()).isGreaterThan(before.token());
    }
    newest.put(lock.election(), lock);
    bodies++;
  }

  synchronized int bodies() {
    return bodies;
  }
}
