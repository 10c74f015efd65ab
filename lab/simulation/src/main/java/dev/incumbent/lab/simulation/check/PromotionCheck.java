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
 * Checks S-4: work starts only after its leadership has claimed every fence, its own and its
 * predecessors', and has then run each mandatory fencing action on each predecessor, oldest first.
 */
public final class PromotionCheck {
  /** The steps of one grant's promotion, in the order in which they took effect. */
  private record CompletedSteps(GrantId grant, List<String> steps) {}

  private final TreeMap<String, CompletedSteps> byToken = new TreeMap<>();

  private static String key(TokenSpace space, FencingToken token) {
    return space.election() + " " + token;
  }

  public void onClaimed(Claim claim, String fence) {
    // A rolled-back record may grant the same token again.
    byToken
        .compute(
            key(claim.space(), claim.token()),
            (_, completed) ->
                completed == null || !completed.grant.equals(claim.grant())
                    ? new CompletedSteps(claim.grant(), new ArrayList<>())
                    : completed)
        .steps
        .add("claims " + fence);
  }

  public void onFenced(FencingTarget target, String action) {
    CompletedSteps completed = byToken.get(key(target.space(), target.successor()));
    if (completed == null) {
      throw new ViolationException("S-4", target + " is fenced before any fence was claimed");
    }
    completed.steps.add(fencingStep(action, target.predecessor()));
  }

  private static String fencingStep(String action, Predecessor predecessor) {
    return "fences " + predecessor.token() + " by " + action;
  }

  /** The leadership's work starts, so exactly the expected steps must have completed. */
  public void onWorkStarted(
      ClientAction.Grant grant, Collection<String> fences, List<FencingStep> actions) {
    TreeSet<String> claimed = new TreeSet<>(fences);
    claimed.addAll(grant.fencesToClaim());
    List<String> expected = new ArrayList<>();
    claimed.forEach(fence -> expected.add("claims " + fence));
    for (Predecessor predecessor : grant.predecessors()) {
      actions.stream()
          .filter(FencingStep::must)
          .forEach(it -> expected.add(fencingStep(it.action().name(), predecessor)));
    }
    CompletedSteps completed = byToken.remove(key(grant.space(), grant.token()));
    List<String> steps = completed == null ? List.of() : completed.steps;
    if (!steps.equals(expected)) {
      throw new ViolationException(
          "S-4", grant + " begins its work after " + steps + " instead of " + expected);
    }
  }
}
