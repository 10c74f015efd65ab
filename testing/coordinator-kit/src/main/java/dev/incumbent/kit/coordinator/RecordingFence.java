package dev.incumbent.kit.coordinator;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A fence that records every claim and release. */
final class RecordingFence implements Fence {
  /** Accepts a claim by returning, or rejects it by throwing. */
  @FunctionalInterface
  interface ClaimHandler {
    void claim(Claim claim) throws InterruptedException;
  }

  private final String name;
  private final List<String> journal;
  private final ClaimHandler handler;
  private final List<Claim> claims = new CopyOnWriteArrayList<>();
  private final List<GrantId> released = new CopyOnWriteArrayList<>();

  RecordingFence(String name, List<String> journal, ClaimHandler handler) {
    this.name = name;
    this.journal = journal;
    this.handler = handler;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    claims.add(claim);
    handler.claim(claim);
    journal.add(name + " is claimed with " + claim.token());
  }

  /** Returns every claim that was attempted, including those that failed. */
  List<Claim> claims() {
    return claims;
  }

  @Override
  public void release(GrantId grant) {
    released.add(grant);
  }

  /** Returns the argument of every call of {@link #release}. */
  List<GrantId> released() {
    return released;
  }
}
