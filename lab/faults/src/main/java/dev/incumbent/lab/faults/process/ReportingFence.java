package dev.incumbent.lab.faults.process;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;

/** A fence that reports each successful claim to the recorder. */
record ReportingFence(Fence fence, String storage, RecorderChannel channel) implements Fence {
  @Override
  public String name() {
    return fence.name();
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    fence.claim(claim);
    channel.report("claimed", storage, claim.space().election(), claim.token());
  }

  @Override
  public void release(GrantId grant) {
    fence.release(grant);
  }
}
