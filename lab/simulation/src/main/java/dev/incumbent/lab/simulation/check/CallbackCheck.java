package dev.incumbent.lab.simulation.check;

import java.util.TreeMap;

/**
 * Checks I8: for each candidate, every start of work is followed by exactly one end, and tokens
 * increase.
 */
public final class CallbackCheck {
  private static final class Candidate {
    private long lastToken;
    private boolean leading;
  }

  private final TreeMap<String, Candidate> candidates = new TreeMap<>();

  public void onElected(Object process, String candidate, long token) {
    Candidate state = stateOf(process, candidate);
    if (state.leading) {
      throw new ViolationException(
          "I8",
          candidate + " is elected with " + token + " while it leads with " + state.lastToken);
    }
    if (token <= state.lastToken) {
      throw new ViolationException(
          "I8", candidate + " is elected with " + token + " after " + state.lastToken);
    }
    state.leading = true;
    state.lastToken = token;
  }

  public void onEnded(Object process, String candidate, long token) {
    Candidate state = stateOf(process, candidate);
    if (!state.leading || state.lastToken != token) {
      throw new ViolationException(
          "I8", candidate + " is told the end of " + token + ", which it does not lead");
    }
    state.leading = false;
  }

  /** Called after all clients have closed: no leadership may still be waiting for its end. */
  public void checkAllEnded() {
    candidates.forEach((name, state) -> {
      if (state.leading) {
        throw new ViolationException("I8", name + " was never told the end of " + state.lastToken);
      }
    });
  }

  /** Forgets the candidates of a crashed process, which gets no more callbacks. */
  public void onCrash(Object process) {
    candidates.keySet().removeIf(name -> name.startsWith(process + " "));
  }

  private Candidate stateOf(Object process, String candidate) {
    return candidates.computeIfAbsent(process + " " + candidate, _ -> new Candidate());
  }
}
