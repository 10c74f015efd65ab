package dev.incumbent.lab.simulation.renewals.host;

import dev.incumbent.lab.simulation.renewals.port.Surroundings;

/** Adds the settings that the last release lacks. */
public final class CurrentReplica extends HostedReplica {
  public CurrentReplica(Settings settings, Surroundings surroundings) {
    super(settings, surroundings);
    if (settings.sharesRenewals()) {
      settings.defaultThreshold().ifPresent(node::shareRenewalsByDefault);
    }
    if (settings.polls()) {
      node.pollQuiescentRecords();
    }
  }
}
