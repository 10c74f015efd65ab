package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpecBuilder;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;

/**
 * Builds the spec that accompanies a record, so that {@code kubectl get lease} and other electors
 * see the leader. Incumbent never reads the times in it.
 */
final class LeaseSpecs {
  /**
   * client-go compares renewal times in whole seconds, so it may notice a renewal up to a second
   * late.
   */
  private static final int SECONDS_UNSEEN = 1;

  /** The holder of a paused election without a leader. Other electors would take a free Lease. */
  static final String PAUSED = "incumbent.dev/paused";

  /** A paused election is not renewed, so its Lease must not expire: ten years. */
  private static final int PAUSED_SECONDS = 10 * 365 * 24 * 60 * 60;

  private LeaseSpecs() {}

  /**
   * The leadership in a record.
   *
   * @param renewed whether the record's last write was made by its leader
   */
  record Leading(long token, long ttlMillis, boolean renewed) {}

  /** The leadership in the record; empty if there is none, or if the body is not the protocol's. */
  static Optional<Leading> leading(ElectionName election, Bytes body) {
    try {
      RecordState state = RecordState.decode(election, body);
      return state
          .lease()
          .map(it ->
              new Leading(it.token().value(), it.ttlMillis(), it.heartbeat() == state.index()));
    } catch (CodecException _) {
      return Optional.empty();
    }
  }

  /** The spec that keeps other electors out if the record is paused; otherwise {@code spec}. */
  static LeaseSpec pausedBy(ElectionName election, Bytes body, LeaseSpec spec) {
    if (!isPaused(election, body)) {
      return spec;
    }
    return new LeaseSpecBuilder(spec)
        .withHolderIdentity(Objects.requireNonNullElse(spec.getHolderIdentity(), PAUSED))
        .withLeaseDurationSeconds(PAUSED_SECONDS)
        .build();
  }

  private static boolean isPaused(ElectionName election, Bytes body) {
    try {
      return RecordState.decode(election, body)
          .view()
          .filter(it -> it.conditions().paused())
          .isPresent();
    } catch (CodecException _) {
      return false;
    }
  }

  /** The token of the record's leader; 0 if there is none. */
  static long tokenOf(ElectionName election, StoredRecord record) {
    return leading(election, record.body()).map(Leading::token).orElse(0L);
  }

  /**
   * The spec that replaces {@code before}.
   *
   * @param leading the leadership in {@code next}, unless another elector has taken it over
   */
  static LeaseSpec next(LeaseView before, StoredRecord next, Optional<Leading> leading) {
    ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MICROS);
    LeaseSpec old = before.spec();
    ZonedDateTime acquired = Optional.ofNullable(old.getAcquireTime()).orElse(now);
    ZonedDateTime renewed = Optional.ofNullable(old.getRenewTime()).orElse(now);
    LeaseSpecBuilder spec = new LeaseSpecBuilder().withLeaseTransitions(old.getLeaseTransitions());
    if (leading.isEmpty()) {
      return spec.withLeaseDurationSeconds(1).withAcquireTime(acquired).withRenewTime(now).build();
    }
    Leading it = leading.get();
    boolean isNew = it.token() > before.token();
    if (isNew) {
      int transitions = Optional.ofNullable(old.getLeaseTransitions()).map(n -> n + 1).orElse(0);
      spec.withLeaseTransitions(transitions);
    }
    return spec.withHolderIdentity(next.holder())
        .withLeaseDurationSeconds(seconds(it.ttlMillis()))
        .withAcquireTime(isNew ? now : acquired)
        .withRenewTime(isNew || it.renewed() ? now : renewed)
        .build();
  }

  private static int seconds(long ttlMillis) {
    return Math.toIntExact((ttlMillis + 999) / 1_000) + SECONDS_UNSEEN;
  }

  /** Returns a fingerprint of the spec. Every elector's write changes it, by setting renewTime. */
  static String mark(LeaseSpec spec) {
    String renewed =
        Optional.ofNullable(spec.getRenewTime()).map(it -> it.toInstant().toString()).orElse("");
    return renewed + " " + Optional.ofNullable(spec.getHolderIdentity()).orElse("");
  }
}
