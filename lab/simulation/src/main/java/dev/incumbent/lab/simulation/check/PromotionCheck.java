package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.session.ClientAction;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.Predecessor;
import dev.incumbent.fencing.TokenSpace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * S-4: no work begins before its leadership has claimed every fence, its own and its predecessors',
 * and then fenced each predecessor by each action that must succeed, the oldest first.
 */
public final class PromotionCheck {
  /** What was done for one grant, in the order in which it took effect. */
  private record Done(GrantId grant, List<String> steps) {}

  private final TreeMap<String, Done> byToken = new TreeMap<>();

  private static String key(TokenSpace space, FencingToken token) {
    return space.election() + " " + token;
  }

  public void claimed(Claim claim, String fence) {
    // A record that went back may grant a token again.
    byToken
        .compute(
            key(claim.space(), claim.token()),
            (key, done) ->
                done == null || !done.grant.equals(claim.grant())
                    ? new Done(claim.grant(), new ArrayList<>())
                    : done)
        .steps
        .add("claims " + fence);
  }

  public void fenced(FencingTarget target, String action) {
    Done done = byToken.get(key(target.space(), target.successor()));
    if (done == null) {
      throw new ViolationException("S-4", target + " is fenced before any fence was claimed");
    }
    done.steps.add(fences(action, target.predecessor()));
  }

  private static String fences(String action, Predecessor predecessor) {
    return "fences " + predecessor.token() + " by " + action;
  }

  /** The work of that leadership begins. */
  public void begins(
      ClientAction.Grant grant, Collection<String> fences, List<FencingStep> actions) {
    TreeSet<String> claimed = new TreeSet<>(fences);
    claimed.addAll(grant.fencesToClaim());
    List<String> expected = new ArrayList<>();
    claimed.forEach(fence -> expected.add("claims " + fence));
    for (Predecessor predecessor : grant.predecessors()) {
      actions.stream()
          .filter(FencingStep::must)
          .forEach(it -> expected.add(fences(it.action().name(), predecessor)));
    }
    Done done = byToken.remove(key(grant.space(), grant.token()));
    List<String> steps = done == null ? List.of() : done.steps;
    if (!steps.equals(expected)) {
      throw new ViolationException(
          "S-4", grant + " begins its work after " + steps + " instead of " + expected);
    }
  }
}
