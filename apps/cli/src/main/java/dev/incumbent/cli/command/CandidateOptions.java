package dev.incumbent.cli.command;

import dev.incumbent.cli.run.HealthCommand;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.internal.PreferenceWait;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that control how {@code run} campaigns. */
public final class CandidateOptions {
  @Option(
      names = "--priority",
      paramLabel = "N",
      description =
          "Candidates with a higher priority are elected first. Range: -1000 to 1000. Default: 0.")
  private int priority;

  @Option(
      names = "--prefer-after",
      paramLabel = "D",
      description =
          "Take over from a leader with a lower priority after being a candidate for D, and "
              + "after --prefer-interval. Default: never.")
  private @Nullable Duration preferAfter;

  @Option(
      names = "--prefer-interval",
      paramLabel = "D",
      description =
          "With --prefer-after, take over only from a leader that has been seen leading for "
              + "at least D. Default: 5m.")
  private Duration preferInterval = PreferenceWait.DEFAULT_INTERVAL;

  @Option(
      names = "--metadata",
      paramLabel = "TEXT",
      description = "Text shown to observers, such as an address. Maximum: 4 KiB.")
  private String metadata = "";

  @Option(
      names = "--max-tenure",
      paramLabel = "D",
      description = "Stop the command and release the leadership after D. Default: no limit.")
  private @Nullable Duration maxTenure;

  @Option(
      names = "--lock-delay",
      paramLabel = "D",
      description =
          "Wait D before electing a new leader if this one ends without releasing. Maximum: "
              + "1h. Default: no delay.")
  private Duration lockDelay = Duration.ZERO;

  @Option(
      names = "--health",
      paramLabel = "COMMAND",
      description =
          "Campaign only while this shell command exits with 0."
              + " Three consecutive failures end a leadership.")
  private @Nullable String health;

  @Option(
      names = "--health-period",
      paramLabel = "D",
      description = "The interval between health checks. Default: 5s.")
  private Duration healthPeriod = Duration.ofSeconds(5);

  @Option(
      names = "--health-timeout",
      paramLabel = "D",
      description = "The time limit for one health check. Default: 2s.")
  private Duration healthTimeout = Duration.ofSeconds(2);

  @Option(
      names = "--health-hold",
      paramLabel = "D",
      description =
          "How long the health check must pass before the candidate rejoins the election. "
              + "Default: 30s.")
  private Duration healthHold = Duration.ofSeconds(30);

  @Option(names = "--survive-outages", arity = "0..1", hidden = true)
  private @Nullable String surviveOutages;

  /** Applies the options to the campaign. */
  void applyTo(CampaignConfig.Builder campaign) {
    if (surviveOutages != null) {
      throw new IllegalArgumentException(
          "'run' cannot survive outages, because a command's effects may bypass the fence. Remove --survive-outages, and raise --ttl instead.");
    }
    campaign.priority(priority).metadata(Bytes.utf8(metadata)).lockDelay(lockDelay);
    if (preferAfter != null) {
      campaign.preferred(preferAfter, preferInterval);
    }
    if (maxTenure != null) {
      campaign.maxTenure(maxTenure);
    }
    if (health != null) {
      campaign.health(
          HealthConfig.of(new HealthCommand(health, healthTimeout))
              .every(healthPeriod, healthTimeout)
              .hold(healthHold));
    }
  }
}
