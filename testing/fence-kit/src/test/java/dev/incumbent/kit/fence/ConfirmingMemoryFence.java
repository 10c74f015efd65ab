package dev.incumbent.kit.fence;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ConfirmingFence;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import java.util.Optional;

/** A correct in-memory fence that also confirms claims. Each decision is a separate method. */
class ConfirmingMemoryFence extends MemoryFence implements ConfirmingFence {
  ConfirmingMemoryFence() {}

  ConfirmingMemoryFence(PassedWrites policy) {
    super(policy);
  }

  @Override
  public boolean confirms(Claim claim) {
    return isLatest(read(), claim);
  }

  FenceState read() {
    return current();
  }

  final FenceState current() {
    synchronized (storage) {
      return new FenceState(
          name(), MemoryStorage.SPACE, storage.token, storage.grant, Optional.empty());
    }
  }

  boolean isLatest(FenceState state, Claim claim) {
    return state.findRejection(WriterIdentity.of(claim)).isEmpty();
  }

  boolean confirmsOnStandby(FenceState replicated, Claim claim) {
    throw new IllegalStateException("this is a standby");
  }

  /** A handle on a standby that has the claims so far, and receives no later one. */
  final ConfirmingFence openStandby() {
    FenceState replicated = current();
    return new ConfirmingFence() {
      @Override
      public String name() {
        return "memory";
      }

      @Override
      public void claim(Claim claim) {
        throw new IllegalStateException("this is a standby");
      }

      @Override
      public boolean confirms(Claim claim) {
        return confirmsOnStandby(replicated, claim);
      }
    };
  }

  @Override
  final boolean hasBusyWriters() {
    return getClass() == ConfirmingMemoryFence.class;
  }
}
