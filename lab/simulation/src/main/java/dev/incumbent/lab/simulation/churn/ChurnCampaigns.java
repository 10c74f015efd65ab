package dev.incumbent.lab.simulation.churn;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.session.CandidacySettings;
import dev.incumbent.core.session.CandidacySettings.HealthSettings;
import dev.incumbent.core.session.CandidacySettings.OutageSettings;
import dev.incumbent.core.session.CandidacySettings.PreferenceSettings;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.churn.Swarm.Feature;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.Optional;
import java.util.OptionalLong;

/** Starts one user's candidacies, each with its own random choice of the swarm's options. */
final class ChurnCampaigns {
  private static final int HIGH_PRIORITY = 5;

  private final Swarm swarm;
  private final SimScenario.Shape shape;
  private final SimClient client;
  private final SeededRandom random;

  ChurnCampaigns(Swarm swarm, SimClient client, SeededRandom random) {
    this.swarm = swarm;
    this.client = client;
    this.random = random;
    shape = swarm.scenario().shape();
  }

  private boolean uses(Feature feature, int percent) {
    return swarm.has(feature) && random.chance(percent);
  }

  /**
   * @param mustLead whether to leave out the options with which it may never lead
   */
  Candidacy start(int election, CandidateName name, boolean onlyIfVacant, boolean mustLead) {
    SimApplication application = client.application();
    long id = application.nextCandidacyId();
    boolean onSuspicion =
        swarm.has(Feature.MIXED_REVOCATION)
            ? random.chance(50)
            : (shape.onSuspicionMask() >> application.number() & 1) == 1;
    var campaign =
        new Operation.Campaign(
            application.electionAsSpelled(election),
            name,
            uses(Feature.PRIORITY, 50) ? HIGH_PRIORITY : 1,
            onSuspicion ? Revocation.ON_SUSPICION : Revocation.AFTER_LEASE,
            application.fences(SimApplication.electionName(election).value()),
            incarnation(id),
            swarm.has(Feature.METADATA) ? Bytes.utf8("campaign " + id) : Bytes.EMPTY,
            onlyIfVacant,
            shape.lockDelayMillis(),
            onSuspicion && swarm.scenario().detectsCrashes());
    CandidacySettings settings = settings(election, campaign, mustLead);
    application.campaign(id, election, campaign, settings);
    return new Candidacy(id, election, campaign, settings);
  }

  /** Differs between the campaigns of one process, so that a grant shows which one it answers. */
  private String incarnation(long candidacy) {
    return client.toString().replace("#", "/1/") + "/" + candidacy;
  }

  private CandidacySettings settings(int election, Operation.Campaign campaign, boolean mustLead) {
    SimApplication application = client.application();
    long tickNanos = Math.max(20, swarm.paceMillis()) * Scheduler.MILLI;
    var outages =
        new OutageSettings(
            shape.maxOutageMillis() * Scheduler.MILLI,
            application.confirmingFences(SimApplication.electionName(election).value()));
    return new CandidacySettings(
        nanosIf(uses(Feature.DRAIN_BOUND, 60), 5, 60),
        mustLead || !uses(Feature.FINISH_AFTER_LOSS, 70),
        application.fencingSteps().stream().mapToLong(it -> it.timeout().toNanos()).sum(),
        nanosIf(uses(Feature.MAX_TENURE, 60), 20, 300),
        !mustLead && uses(Feature.HEALTH_CHECK, 70)
            ? Optional.of(new HealthSettings(tickNanos, tickNanos / 2, 1, 1, tickNanos))
            : Optional.empty(),
        campaign.priority() == HIGH_PRIORITY
            ? Optional.of(new PreferenceSettings(tickNanos, tickNanos))
            : Optional.empty(),
        campaign.revocation() == Revocation.ON_SUSPICION && outages.maxNanos() > 0
            ? Optional.of(outages)
            : Optional.empty());
  }

  private OptionalLong nanosIf(boolean isSet, long minMillis, long maxMillis) {
    return isSet
        ? OptionalLong.of(random.between(minMillis, maxMillis) * Scheduler.MILLI)
        : OptionalLong.empty();
  }
}
