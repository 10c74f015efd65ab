package dev.incumbent.internal.leader;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.internal.ServiceErrors;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Rejects a start while another application leads one of this one's elections, because the work of
 * only one of the two would run. A name alone proves nothing: its holder may have crashed before a
 * rename. So the start waits until that holder renews its lease, or has lost it.
 *
 * @param predecessors the applications that this one takes over from
 */
public record ElectionOwners(String application, List<String> predecessors) {
  /** An unreachable coordinator must not hold up the start. A warning then reports the conflict. */
  private static final long READ_MILLIS = 2_000;

  private static final long POLL_MILLIS = 100;
  private static final long MAX_WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The application that this metadata names, unless that is this one or a predecessor. */
  Optional<String> findOther(Bytes metadata) {
    return ServiceErrors.application(metadata)
        .filter(it -> !application.isEmpty() && !isNamed(application, it))
        .filter(it -> predecessors.stream().noneMatch(name -> isNamed(name, it)));
  }

  private static boolean isNamed(String name, String published) {
    Bytes metadata = ServiceErrors.metadata(Optional.empty(), name);
    return ServiceErrors.application(metadata).equals(Optional.of(published));
  }

  void requireNoOther(Elections elections, List<String> names) {
    try {
      for (String name : application.isEmpty() ? List.<String>of() : names) {
        requireNoOther(elections, new ElectionName(name));
      }
    } catch (ExecutionException | TimeoutException _) {
      // The campaigns report a coordinator that cannot be read.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void requireNoOther(Elections elections, ElectionName name)
      throws ExecutionException, TimeoutException, InterruptedException {
    RenewalDetector renewals = new RenewalDetector();
    Optional<Listed> previous = Optional.empty();
    long startNanos = System.nanoTime();
    for (long asked = startNanos; asked - startNanos < MAX_WAIT_NANOS; asked = System.nanoTime()) {
      Optional<Listed> read =
          elections
              .find(name, Freshness.LINEARIZABLE)
              .get(READ_MILLIS, TimeUnit.MILLISECONDS)
              .value();
      Optional<String> other =
          read.filter(it -> !it.isOverdue())
              .flatMap(it -> it.view().holder())
              .map(ElectionView.Holder::metadata)
              .flatMap(this::findOther);
      if (other.isEmpty()) {
        return;
      }
      Listed held = read.orElseThrow();
      if (renewals.showsRenewal(held, asked, System.nanoTime())
          || previous.filter(it -> isYounger(held, it)).isPresent()) {
        throw new IllegalStateException(
            "Election '%s' is led by application '%s', so the work of application '%s' would not run. Give this election another name, and first stop all replicas that use this one. If the application was renamed or the work has moved, set incumbent.jobs.takes-over-from=%2$s."
                .formatted(name.value(), other.get(), application));
      }
      previous = read;
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** A store tells a client that is no candidate only the age of the last renewal. */
  private static boolean isYounger(Listed read, Listed earlier) {
    return token(read).equals(token(earlier))
        && read.renewalAgeMillis().orElse(Long.MAX_VALUE) < earlier.renewalAgeMillis().orElse(0);
  }

  private static FencingToken token(Listed held) {
    return held.view().holder().orElseThrow().token();
  }
}
