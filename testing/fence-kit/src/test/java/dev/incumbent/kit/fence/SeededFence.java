package dev.incumbent.kit.fence;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The kit on an in-memory fence that {@link FenceKitTest} chooses. Only that test runs it. */
class SeededFence extends FenceKit {
  /** Creates the fence for each check. */
  static volatile Supplier<MemoryFence> factory = MemoryFence::new;

  /** Whether to declare that a write can pause between its check and its effect. */
  static volatile boolean halfWrites = true;

  @Override
  protected FenceUnderTest fence() {
    MemoryFence fence = factory.get();
    MemoryStorage storage = fence.storage;
    FenceUnderTest underTest =
        FenceUnderTest.of(MemoryStorage.SPACE, () -> fence, fence::write, () -> effects(storage))
            .refusesWithoutToken((_, effect) -> fence.writeWithoutToken(effect))
            .lostBy(() -> change(storage, () -> storage.lost = true))
            .obstructedBy(() -> obstruct(storage))
            .losesWriteReplies(fence::writeLosingTheReply, effect -> count(storage, effect))
            .losesClaimReplies(() -> new LossyHandle(fence))
            .pausesClaims(fence::claimInSteps)
            .splitWrites(fence::writeInTwoSteps)
            .clearedBy(() -> change(storage, storage.effects::clear))
            .racedFor(fence.raceLength())
            .patience(Duration.ofSeconds(2));
    if (fence instanceof ConfirmingMemoryFence confirming) {
      underTest.laggingStandby(confirming::openStandby);
    }
    if (fence.endsStaleLeaderships()) {
      underTest.endsStaleLeaderships(fence::writeAs).endsLeadershipsOnlyByItsOwnCheck();
    }
    if (fence.servesValidLeaders()) {
      underTest
          .writesLastCheckpoints(fence::writeCheckpoint)
          .waitsForSlowWrites((writer, effect) ->
              fence.writeAfter(
                  new CompletableFuture<>().completeOnTimeout(true, 500, TimeUnit.MILLISECONDS),
                  writer,
                  effect))
          .abandonsUnansweredWrites(
              (writer, effect) -> fence.writeAfter(new CompletableFuture<>(), writer, effect))
          .misconfiguredBy(() -> {
            change(storage, () -> storage.lost = true);
            return fence;
          });
    }
    if (fence.hasBusyWriters()) {
      underTest.busyWriters(16);
    }
    return halfWrites ? underTest.halfWrites(fence.policy, fence::beginWrite) : underTest;
  }

  private static Step obstruct(MemoryStorage storage) {
    change(storage, () -> storage.obstructed = true);
    return () -> change(storage, () -> storage.obstructed = false);
  }

  private static Set<String> effects(MemoryStorage storage) {
    synchronized (storage) {
      return new TreeSet<>(storage.effects);
    }
  }

  private static void change(MemoryStorage storage, Runnable change) {
    synchronized (storage) {
      change.run();
      storage.notifyAll();
    }
  }

  private static long count(MemoryStorage storage, String effect) {
    synchronized (storage) {
      return Collections.frequency(storage.effects, effect);
    }
  }

  private record LossyHandle(MemoryFence fence) implements Fence {
    @Override
    public String name() {
      return fence.name();
    }

    @Override
    public void claim(Claim claim) throws InterruptedException {
      fence.claimLosingTheReply(claim);
    }
  }
}
