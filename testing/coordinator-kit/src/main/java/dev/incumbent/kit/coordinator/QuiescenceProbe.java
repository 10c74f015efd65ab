package dev.incumbent.kit.coordinator;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.error.UnavailableException;
import java.time.Duration;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/**
 * Detects through the public API that a store's record is quiescent: its index stays the same for
 * several renewals.
 *
 * @param client a client without a candidate, so that the reads refresh no candidate's knowledge
 * @param renewal the interval between the holder's renewals
 */
@ApiStatus.Internal
public record QuiescenceProbe(Coordinator client, Duration renewal, Duration patience) {
  private static final int RENEWALS = 4;

  /** Waits until the record is quiescent, or its current leadership is over or withdrawn. */
  public void await(ElectionName election) {
    Optional<Long> token = token(read(election));
    long end = System.nanoTime() + patience.toNanos();
    while (token.isPresent() && token.equals(token(read(election))) && !isQuiescent(election)) {
      if (end - System.nanoTime() < 0) {
        throw new AssertionError("'" + election + "' is still rewritten after " + patience);
      }
    }
  }

  /** Takes up to four renewals. */
  public boolean isQuiescent(ElectionName election) {
    long index = index(election);
    for (int i = 0; i < RENEWALS; i++) {
      boolean _ = new Patience(renewal).sees(() -> false);
      if (index(election) != index) {
        return false;
      }
    }
    return true;
  }

  /** Returns a number that grows with each write of the record. */
  public long index(ElectionName election) {
    return read(election).index();
  }

  private static Optional<Long> token(Read<Optional<Listed>> read) {
    return read.value()
        .flatMap(it -> it.view().holder())
        .filter(it -> it.withdrawn().isEmpty())
        .map(it -> it.token().value());
  }

  private Read<Optional<Listed>> read(ElectionName election) {
    long end = System.nanoTime() + patience.toNanos();
    while (true) {
      try {
        return new Patience(patience)
            .answer("a read", client.elections().find(election, Freshness.LINEARIZABLE));
      } catch (UnavailableException e) {
        if (end - System.nanoTime() < 0) {
          throw e;
        }
        boolean _ = new Patience(renewal).sees(() -> false);
      }
    }
  }
}
