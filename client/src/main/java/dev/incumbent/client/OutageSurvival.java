package dev.incumbent.client;

import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ConfirmingFence;
import dev.incumbent.spi.Secrets;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks the fences of one leadership whether it has a successor, and reports when only they keep it
 * valid (L-11). Each fence has at most one call in progress, on a thread of its own.
 *
 * <p>Threading: only the protocol thread calls it, and it never blocks that thread.
 */
final class OutageSurvival {
  private static final Logger LOG = System.getLogger("dev.incumbent.client");
  private static final String SURVIVING =
      "The coordinator is unavailable, and %s continues because its fences confirm it. Restore the coordinator before surviveOutages runs out."
          + " Only if this leader must stop now, run: incumbent fence move --url URL --scope SCOPE --to-election %s --to-cluster %s";

  private final LeadershipRun.CandidacyResources candidacy;
  private final Leadership leadership;
  private final Set<String> asked = ConcurrentHashMap.newKeySet();
  private final Set<String> failing = ConcurrentHashMap.newKeySet();
  private Optional<Observation> report = Optional.empty();

  OutageSurvival(LeadershipRun.CandidacyResources candidacy, Leadership leadership) {
    this.candidacy = candidacy;
    this.leadership = leadership;
  }

  void setInOutage(boolean inOutage) {
    if (inOutage && report.isEmpty()) {
      String election = leadership.election().value();
      String cause = SURVIVING.formatted(leadership, election, leadership.space().cluster());
      var problem = new WorkProblem(WorkProblem.Kind.SURVIVING_OUTAGE, election, cause);
      List<WorkProblem> problems = List.of(problem);
      report =
          Optional.of(
              candidacy
                  .problems()
                  .add(() -> leadership.remaining().isZero() ? List.of() : problems));
      LOG.log(Level.WARNING, cause);
    } else if (!inOutage && report.isPresent()) {
      end();
      LOG.log(Level.INFO, "The coordinator confirms " + leadership + " again");
    }
  }

  void end() {
    report.ifPresent(Observation::close);
    report = Optional.empty();
  }

  void ask(ClockReading now) {
    for (var entry : candidacy.fences().entrySet()) {
      String name = entry.getKey();
      if (entry.getValue() instanceof ConfirmingFence fence && asked.add(name)) {
        candidacy.threads().execute("incumbent-confirm-" + name, () -> ask(name, fence, now));
      }
    }
  }

  private void ask(String name, ConfirmingFence fence, ClockReading askedAt) {
    var claim =
        new Claim(
            leadership.space(), leadership.token(), leadership.grant(), leadership::remaining);
    try {
      if (fence.confirms(claim)) {
        failing.remove(name);
        candidacy
            .tell()
            .accept(new ClientEvent.Confirmed(candidacy.id(), claim.token(), name, askedAt));
      } else {
        leadership.giveUp("fence '" + name + "' no longer has its claim");
      }
    } catch (Throwable t) {
      Level level =
          failing.add(name) && !leadership.remaining().isZero() ? Level.WARNING : Level.DEBUG;
      LOG.log(level, Secrets.mask("Fence '" + name + "' cannot confirm " + leadership + ": " + t));
    } finally {
      asked.remove(name);
    }
  }
}
