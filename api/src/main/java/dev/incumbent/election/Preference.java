package dev.incumbent.election;

import dev.incumbent.election.internal.Ranges;
import java.time.Duration;

/**
 * Makes a candidate take the leadership from a leader of lower priority. Immutable, and validated
 * on construction.
 *
 * <p>The candidate requests a planned handover, in which the leader's work stops and returns first
 * (S-5). It does so once it has been continuously healthy and campaigning for {@code after}, and
 * has seen the same leadership last for {@code interval}. It measures both on its own clock, from
 * the time its session learns that it is waiting, so a restart resets them. A leadership therefore
 * lasts at least {@code interval} before it is preempted, however often the preferred candidate
 * comes and goes.
 *
 * <p>It waits while the election is paused, and takes over within one interval of the resumption.
 * It also waits during a backoff after failed work, which ends with its process, and for {@link
 * Candidacy#deferPreference}.
 *
 * <p>Not guaranteed: that the candidate eventually leads. The leader's work may not return, or an
 * operator may choose another successor.
 *
 * @param after 0 to 30 days
 * @param interval 1 s to 30 days
 */
public record Preference(Duration after, Duration interval) {
  private static final Duration MAX = Duration.ofDays(30);

  public Preference {
    Ranges.require("preference delay", after, Duration.ZERO, MAX);
    Ranges.require("preference interval", interval, Duration.ofSeconds(1), MAX);
  }
}
