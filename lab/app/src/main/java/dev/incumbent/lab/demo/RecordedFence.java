package dev.incumbent.lab.demo;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;

/** A fence whose claims are recorded once they have succeeded. */
record RecordedFence(Fence fence, String store, String process, CandidateReports reports)
    implements Fence {
  @Override
  public String name() {
    return fence.name();
  }

  @Override
  public void rehearse() throws Exception {
    fence.rehearse();
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    fence.claim(claim);
    reports.claimed(process, store, claim.space().election(), claim.token().value());
  }

  @Override
  public void release(GrantId grant) {
    fence.release(grant);
  }
}
