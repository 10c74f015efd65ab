package dev.incumbent.lab.simulation.check;

import java.util.BitSet;
import java.util.TreeMap;

/**
 * Checks I1 (in its own commit order, the fenced storage accepts writes only from the leadership
 * that claimed it last) and the storage's half of I4 (an acknowledged write took effect, and a
 * rejected one did not).
 */
public final class FenceCheck {
  private record Claimed(long token, String grant) {}

  private final TreeMap<String, Claimed> claims = new TreeMap<>();
  private final BitSet committedValues = new BitSet();
  private int lastValue;

  /** Returns a unique value, which identifies a write. */
  public long nextValue() {
    return ++lastValue;
  }

  public void onClaim(String fence, long token, String grant) {
    Claimed last = claims.get(fence);
    boolean isRetry = new Claimed(token, grant).equals(last);
    if (last != null && token <= last.token && !isRetry) {
      throw new ViolationException(
          "I1", fence + " was claimed with " + token + " after " + last + " by " + grant);
    }
    claims.put(fence, new Claimed(token, grant));
  }

  public void onWrite(String fence, long token, String grant, long value) {
    Claimed last = claims.get(fence);
    if (last == null || last.token != token || !last.grant.equals(grant)) {
      throw new ViolationException(
          "I1", fence + " took a write of token " + token + ", grant " + grant + ", after " + last);
    }
    if (committedValues.get((int) value)) {
      throw new ViolationException("I4", "value " + value + " took effect twice");
    }
    committedValues.set((int) value);
  }

  public void onReply(long value, boolean acknowledged) {
    if (acknowledged != committedValues.get((int) value)) {
      throw new ViolationException(
          "I4",
          "value "
              + value
              + (acknowledged ? " was acknowledged and is lost" : " was refused and is there"));
    }
  }
}
