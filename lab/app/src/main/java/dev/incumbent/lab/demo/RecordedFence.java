package dev.incumbent.lab.demo;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.internal.ForwardingFence;

/** A fence whose claims are recorded once they have succeeded. */
record RecordedFence(Fence fence, String store, String process, CandidateReports reports)
    implements ForwardingFence {
  @Override
  public void claim(Claim claim) throws InterruptedException {
    fence.claim(claim);
    reports.claimed(process, store, claim.space().election(), claim.token().value());
  }
}
