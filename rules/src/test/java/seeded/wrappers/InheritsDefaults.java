package seeded.wrappers;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.ManagedFence;

record InheritsDefaults(String name, ManagedFence fence) implements Fence {
  @Override
  public void claim(Claim claim) throws InterruptedException {
    fence.claim(claim);
  }
}
