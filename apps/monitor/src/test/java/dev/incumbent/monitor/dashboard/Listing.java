package dev.incumbent.monitor.dashboard;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.HealthReport;
import dev.incumbent.session.SessionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Builds an election as a coordinator lists it. */
final class Listing {
  static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  static final CandidateName ANNA = new CandidateName("anna");
  static final FencingToken TOKEN = new FencingToken(7);
  private static final SessionId SESSION = new SessionId(1, 1);
  private static final GrantId GRANT = new GrantId(1, 1);

  private final String name;
  private final List<ElectionView.Waiting> queue = new ArrayList<>();
  private final List<ElectionView.Past> history = new ArrayList<>();
  private Optional<ElectionView.Holder> holder = Optional.empty();
  private OptionalLong renewalAgeMillis = OptionalLong.empty();
  private CandidateName candidate = ANNA;
  private Bytes metadata = Bytes.EMPTY;
  private Optional<ElectionView.Run> lastRun = Optional.empty();
  private Conditions conditions = Conditions.NONE;

  Listing(String name) {
    this.name = name;
  }

  /** Names the candidate of the leaderships that are added next. */
  Listing by(String name) {
    candidate = new CandidateName(name);
    return this;
  }

  /** With a TTL of 5 s. */
  Listing led(long renewedMillisAgo) {
    return led(renewedMillisAgo, Instant.EPOCH);
  }

  Listing heldFor(Duration time) {
    return led(1, NOW.minus(time));
  }

  private Listing led(long renewedMillisAgo, Instant grantedAt) {
    holder =
        Optional.of(
            new ElectionView.Holder(
                SESSION,
                candidate,
                "host",
                metadata,
                TOKEN,
                GRANT,
                Revocation.AFTER_LEASE,
                true,
                Optional.empty(),
                grantedAt.toEpochMilli(),
                5_000));
    renewalAgeMillis = OptionalLong.of(renewedMillisAgo);
    return this;
  }

  Listing standby() {
    return standby("bert");
  }

  Listing standby(String name) {
    queue.add(new ElectionView.Waiting(SESSION, new CandidateName(name), "host", Bytes.EMPTY, 0));
    return this;
  }

  Listing ended(EndReason reason, Duration ago, String detail) {
    long at = NOW.minus(ago).toEpochMilli();
    history.add(
        new ElectionView.Past(candidate, SESSION, TOKEN, GRANT, reason, at - 1, at, detail));
    return this;
  }

  Listing conditions(
      boolean paused,
      boolean heldOff,
      Conditions.LockDelay delay,
      Conditions.FailedPromotion failed) {
    conditions =
        new Conditions(
            paused,
            heldOff,
            Optional.ofNullable(delay),
            0,
            Optional.ofNullable(failed),
            Conditions.Inherited.NOTHING,
            List.of());
    return this;
  }

  Listing completed() {
    lastRun = Optional.of(new ElectionView.Run(TOKEN, 0));
    return this;
  }

  Listing metadata(String text) {
    metadata = Bytes.utf8(text);
    return this;
  }

  Elections.Listed listed() {
    ElectionView view =
        new ElectionView(new ElectionName(name), holder, queue, history, conditions, lastRun);
    return new Elections.Listed(view, -1, renewalAgeMillis, false);
  }

  ElectionHealth health() {
    return judge(List.of(this)).getFirst();
  }

  List<Concern> concerns() {
    return explain(health());
  }

  static List<ElectionHealth> judge(List<Listing> listings) {
    return HealthReport.EMPTY
        .next(listings.stream().map(Listing::listed).toList(), NOW, _ -> true)
        .withTable(Optional.empty(), "");
  }

  static List<Concern> explain(ElectionHealth election) {
    return new ElectionConcerns(election, Optional.empty(), NOW).concerns();
  }
}
