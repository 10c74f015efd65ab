package dev.incumbent.agent;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Names;
import dev.incumbent.election.Preference;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.internal.PreferenceWait;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.spi.ThisHost;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The body of {@code POST /v1/candidacies} or, with a job, of {@code POST /v1/workers}.
 *
 * @param requestId repeating it returns the same candidacy, so it is as secret as that one's id
 * @param isLock whether monitoring shall expect no leader, as after {@code run --wait}
 */
record CampaignRequest(
    ElectionName election,
    String name,
    String metadata,
    int priority,
    Optional<Preference> preference,
    List<String> fences,
    boolean allEffectsFenced,
    Optional<String> requestId,
    boolean announce,
    boolean isLock,
    Optional<JobRequest> job) {
  private static final int MAX_NAME_BYTES = 200;
  private static final long MAX_PREFER_MILLIS = Duration.ofDays(30).toMillis();

  CampaignRequest {
    if (Names.require("name", name).getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException("name is too long: expected at most 200 bytes");
    }
    if (job.isEmpty() && !isLock) {
      ElectionKind.of(election).requireServiceName();
    }
    if (requestId.filter(it -> !it.matches("[!-~]{16,128}")).isPresent()) {
      throw new IllegalArgumentException(
          "requestId is invalid: expected 16 to 128 random ASCII characters, such as a UUID");
    }
    if (Set.copyOf(fences).size() < fences.size()) {
      throw new IllegalArgumentException("fences is invalid: expected each name once");
    }
    if (allEffectsFenced && fences.isEmpty()) {
      throw new IllegalArgumentException("allEffectsFenced requires at least one entry in fences");
    }
  }

  static CampaignRequest of(ApiRequest request) {
    ApiRequest.Body body =
        request.body(
            "election",
            "name",
            "metadata",
            "priority",
            "preferAfterMillis",
            "preferIntervalMillis",
            "fences",
            "allEffectsFenced",
            "requestId",
            "announce");
    int max = CampaignConfig.MAX_PRIORITY;
    return new CampaignRequest(
        new ElectionName(body.text("election").orElseThrow(() -> body.missing("election"))),
        body.text("name").orElseGet(ThisHost::name),
        body.text("metadata").orElse(""),
        body.number("priority", -max, max).orElse(0L).intValue(),
        preference(body),
        body.texts("fences"),
        body.flag("allEffectsFenced"),
        body.text("requestId"),
        body.flag("announce"),
        request.header("Incumbent-Lock").filter(Boolean::parseBoolean).isPresent(),
        Optional.empty());
  }

  private static Optional<Preference> preference(ApiRequest.Body body) {
    Optional<Duration> after =
        body.number("preferAfterMillis", 0, MAX_PREFER_MILLIS).map(Duration::ofMillis);
    Optional<Duration> interval =
        body.number("preferIntervalMillis", 1_000, MAX_PREFER_MILLIS).map(Duration::ofMillis);
    if (after.isEmpty() && interval.isPresent()) {
      throw new IllegalArgumentException("preferIntervalMillis requires preferAfterMillis");
    }
    return after.map(it -> new Preference(it, interval.orElse(PreferenceWait.DEFAULT_INTERVAL)));
  }

  Optional<String> describeWait() {
    return preference.map(
        it -> PreferenceWait.describe(priority, it, "preferAfterMillis", "preferIntervalMillis"));
  }

  static CampaignRequest ofWorker(ApiRequest.Body body, JobRequest job) {
    return new CampaignRequest(
        new ElectionName(ElectionKind.JOB_PREFIX + job.name()),
        body.text("name").orElseGet(ThisHost::name),
        "",
        0,
        Optional.empty(),
        List.of(job.database()),
        job.allEffectsFenced(),
        body.text("requestId"),
        true,
        false,
        Optional.of(job));
  }

  /**
   * Creates a unique name. With the name of an abandoned leadership, the campaign would tell the
   * coordinator that its work has stopped.
   */
  CandidateName newCandidate() {
    return new CandidateName(name + "/" + UUID.randomUUID().toString().substring(24));
  }

  CampaignConfig.Builder campaign(CandidateName candidate) {
    CampaignConfig.Builder campaign = CampaignConfig.of(election, candidate);
    preference.ifPresent(it -> campaign.preferred(it.after(), it.interval()));
    Bytes shown = isLock && metadata.isEmpty() ? JobRecord.lockMetadata() : Bytes.utf8(metadata);
    return campaign.priority(priority).metadata(shown).finishAfterLoss();
  }

  /** The application outlives the agent's connections, so only its own word allows suspicion. */
  Revocation revocation() {
    return allEffectsFenced ? Revocation.ON_SUSPICION : Revocation.AFTER_LEASE;
  }
}
