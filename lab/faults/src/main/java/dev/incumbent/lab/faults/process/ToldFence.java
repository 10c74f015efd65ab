package dev.incumbent.lab.faults.process;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;

/** A fence whose claims are told once they have succeeded. */
record ToldFence(Fence fence, String storage, CollectorLine collectorLine) implements Fence {
  @Override
  public String name() {
    return fence.name();
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    fence.claim(claim);
    collectorLine.tell("claimed", storage, claim.space().election(), claim.token());
  }

  @Override
  public void release(GrantId grant) {
    fence.release(grant);
  }
}
