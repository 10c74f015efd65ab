package dev.incumbent.testing;

import static dev.incumbent.kit.fence.TestClaims.SPACE;

import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.kit.store.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A fence on a real server, created for {@link TestClaims#SPACE} and connected through a proxy that
 * injects faults. A subclass supplies the store's own reads and writes.
 */
public abstract class ProxiedFenceScope implements AutoCloseable {
  public final TcpProxy proxy;

  protected ProxiedFenceScope(int serverPort) throws IOException {
    proxy = new TcpProxy(serverPort);
  }

  /** Returns the fence that connects through the proxy. */
  protected abstract ManagedFence fence();

  /** Returns a handle on the same fence that bypasses the proxy. */
  protected abstract ManagedFence direct();

  protected abstract void write(WriterIdentity writer, String effect) throws Exception;

  public final void write(Claim claim, String effect) throws Exception {
    write(WriterIdentity.of(claim), effect);
  }

  protected abstract void write(Leadership leadership, String effect) throws Exception;

  protected abstract void writeUnfenced(String effect) throws Exception;

  /** Returns the effects that have been applied. */
  protected abstract Set<String> effects() throws Exception;

  /** Returns how many times the effect has been applied. */
  protected abstract long count(String effect) throws Exception;

  /** Deletes the effects, but not the fence. */
  protected abstract void clear() throws Exception;

  /** Deletes the fence's record, but not the effects. */
  protected abstract void deleteFence() throws Exception;

  /** Closes the fence, the clients and the proxy. */
  @Override
  public abstract void close();

  /** Describes this scope to the fence kit, which closes it after the check. */
  public final FenceUnderTest underTest() {
    return FenceUnderTest.of(SPACE, () -> fence(), this::write, this::effects)
        .pausesClaims(
            (claim, betweenSteps) -> fence().claim(TestClaims.observed(claim, betweenSteps)))
        .losesWriteReplies(
            (claim, effect) -> {
              loseReply(effect, () -> count(effect) > 0);
              write(claim, effect);
            },
            this::count)
        .losesClaimReplies(() -> {
          Optional<FenceState> before = direct().findState();
          loseReply("token: ", () -> !direct().findState().equals(before));
          return fence();
        })
        .obstructedBy(() -> {
          proxy.fallSilent();
          return proxy::mend;
        })
        .endsStaleLeaderships((leader, effect, _) -> write(leader, effect))
        .endsLeadershipsOnlyByItsOwnCheck()
        .writesLastCheckpoints((leader, effect, _) -> write(WriterIdentity.of(leader), effect))
        .waitsForSlowWrites((claim, effect) -> {
          proxy.delayBy(Duration.ofMillis(100));
          write(claim, effect);
        })
        .abandonsUnansweredWrites((claim, effect) -> {
          proxy.fallSilent();
          try {
            write(claim, effect);
          } finally {
            proxy.mend();
          }
        })
        .misconfiguredBy(() -> {
          deleteFence();
          return fence();
        })
        .splitWrites(this::checkThenWrite)
        .lostBy(this::deleteFence)
        .clearedBy(this::clear)
        .closedBy(this::close);
  }

  /** The control: the same check, followed by a write that no claim can stop. */
  private void checkThenWrite(Claim claim, String effect) throws Exception {
    Optional<Failure> rejection =
        fence().findState().orElseThrow().findRejection(WriterIdentity.of(claim));
    if (rejection.isPresent()) {
      throw rejection.get().toException();
    }
    // Simulates a short pause: a write is late only if a claim and a read fit in here.
    TimeUnit.MILLISECONDS.sleep(effect.hashCode() & 15);
    writeUnfenced(effect);
  }

  /** Drops the reply to the request that contains the text, and resets once it has been applied. */
  private void loseReply(String text, Await.Condition applied) {
    proxy.swallowRepliesTo(text);
    Thread mender =
        new Thread(() -> {
          Await.until(applied);
          proxy.mend();
        });
    mender.setDaemon(true);
    mender.start();
  }
}
