package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.locks.AdmissionPolicy.AdmissionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limit and the order of K-13, in virtual time. */
class AdmissionPolicyTest {
  private static final long MILLI = 1_000_000;
  private static final long WAIT_MILLIS = 1_000;

  /** Deadlines overflow during the tests, as those of {@link System#nanoTime} can. */
  private long nowNanos = Long.MAX_VALUE - 1_500 * MILLI;

  private final AdmissionPolicy<AdmissionRequest> policy = new AdmissionPolicy<>(() -> nowNanos);
  private final List<AdmissionRequest> campaigns = new ArrayList<>();
  private long requests;

  @Test
  void followsTheExampleInItsJavadoc() {
    List<AdmissionRequest> backlog = overload();
    assertThat(campaigns).hasSize(32);
    grant(80, true);
    assertThat(campaigns).hasSize(33);
    grant(410, true);
    assertThat(campaigns).hasSize(34);
    grant(1_020, false);
    assertThat(campaigns).hasSize(33);

    backlog.stream().filter(it -> !campaigns.contains(it)).forEach(policy::remove);
    AdmissionRequest with610MillisLeft = arrive(WAIT_MILLIS, false);
    nowNanos += MILLI;
    AdmissionRequest with611MillisLeft = arrive(WAIT_MILLIS, false);
    nowNanos += MILLI;
    AdmissionRequest with612MillisLeft = arrive(WAIT_MILLIS, false);
    nowNanos += 388 * MILLI;
    assertThat(admitNext(3))
        .containsExactly(with611MillisLeft, with612MillisLeft, with610MillisLeft);
  }

  @Test
  void keepsTheLimitBetween4And64() {
    overload();
    IntStream.range(0, 100).forEach(_ -> grant(1, true));
    assertThat(campaigns).hasSize(64);
    IntStream.range(0, 200).forEach(_ -> grant(2_000, false));
    assertThat(campaigns).hasSize(4);
  }

  @Test
  void oneLateGrantCancelsSixteenSlowOnes() {
    overload();
    grant(2_000, false);
    IntStream.range(0, 16).forEach(_ -> grant(WAIT_MILLIS / 4, true));
    assertThat(campaigns).hasSize(32);
    grant(WAIT_MILLIS / 4, true);
    assertThat(campaigns).hasSize(33);
  }

  @Test
  void promptGrantsWithoutACallerDoNotLowerTheLimit() {
    overload();
    IntStream.range(0, 10).forEach(_ -> grant(50, false));
    assertThat(campaigns).hasSize(32);
    IntStream.range(0, 10).forEach(_ -> grant(51, false));
    assertThat(campaigns).hasSize(27);
  }

  @Test
  void grantsWithoutWaitersDoNotChangeTheLimit() {
    fillLimit();
    IntStream.range(0, 10).forEach(_ -> grant(1, true));
    overload();
    assertThat(campaigns).hasSize(32);
  }

  @Test
  void anExemptCampaignFreesItsPlaceAndItsGrantChangesNothing() {
    overload();
    AdmissionRequest blocked = campaigns.remove(0);
    assertThat(policy.exempt(blocked)).isTrue();
    assertThat(policy.exempt(blocked)).isFalse();
    policy.granted(blocked, nowNanos, true);
    policy.admit(campaigns::add);
    assertThat(campaigns).hasSize(32);
  }

  @Test
  void admitsHoldersThenCallersWithTimeLeftThenTheLatestDeadline() {
    fillLimit();
    AdmissionRequest latest = arrive(1_100, false);
    AdmissionRequest earliest = arrive(1_000, false);
    AdmissionRequest first = arrive(5_000, false);
    AdmissionRequest gone = arrive(5_000, false);
    AdmissionRequest second = arrive(9_000, false);
    AdmissionRequest holder = arrive(1_000, true);
    policy.remove(gone);
    nowNanos += 900 * MILLI;

    assertThat(admitNext(6)).containsExactly(holder, first, second, latest, earliest);
    assertThat(policy.hasWaiters()).isFalse();
  }

  @Test
  void rotatesThroughTheCampaigns() {
    IntStream.range(0, 3).forEach(_ -> arrive(WAIT_MILLIS, false));
    List<AdmissionRequest> visited = new ArrayList<>();
    policy.rotate(2, visited::add);
    policy.rotate(2, visited::add);
    assertThat(visited).extracting(it -> it.number).containsExactly(1L, 2L, 3L, 1L);
  }

  private AdmissionRequest arrive(long waitMillis, boolean holdsKey) {
    var request = new AdmissionRequest(++requests, nowNanos, nowNanos + waitMillis * MILLI);
    policy.add(request, holdsKey);
    policy.admit(campaigns::add);
    return request;
  }

  private void fillLimit() {
    IntStream.range(0, 32).forEach(_ -> arrive(WAIT_MILLIS, false));
  }

  private List<AdmissionRequest> overload() {
    return IntStream.range(0, 500).mapToObj(_ -> arrive(WAIT_MILLIS, false)).toList();
  }

  /** Grants the oldest campaign, as if it had taken that long. */
  private void grant(long millis, boolean isWanted) {
    policy.granted(campaigns.remove(0), nowNanos - millis * MILLI, isWanted);
    policy.admit(campaigns::add);
  }

  /** Ends that many campaigns without a grant, and returns the callers that replace them. */
  private List<AdmissionRequest> admitNext(int count) {
    IntStream.range(0, count).forEach(_ -> policy.remove(campaigns.remove(0)));
    List<AdmissionRequest> next = new ArrayList<>();
    policy.admit(next::add);
    return next;
  }
}
