package dev.incumbent.lab.faults.process;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.internal.ForwardingFence;

/** A fence that reports each successful claim to the recorder. */
record ReportingFence(Fence fence, String storage, RecorderChannel channel)
    implements ForwardingFence {
  @Override
  public void claim(Claim claim) throws InterruptedException {
    fence.claim(claim);
    channel.report("claimed", storage, claim.space().election(), claim.token());
  }
}
