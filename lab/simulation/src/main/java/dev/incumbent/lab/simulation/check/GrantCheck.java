package dev.incumbent.lab.simulation.check;

import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Checks I2 (no token is granted twice), I3 (a later grant has a larger token) and the
 * coordinator's half of C-1 (each grant has one end), in the order of the log or of a record's
 * writes.
 */
public final class GrantCheck {
  private static final class ElectionTokens {
    private long lastToken;
    private long heldToken;
  }

  private final TreeMap<String, ElectionTokens> elections = new TreeMap<>();
  private final List<ElectionEvent> ends = new ArrayList<>();
  private long grantCount;

  void onEvents(List<ElectionEvent> events) {
    for (ElectionEvent event : events) {
      ElectionTokens tokens =
          elections.computeIfAbsent(event.election().value(), _ -> new ElectionTokens());
      if (event.kind() == ElectionEvent.Kind.GRANTED) {
        onGranted(tokens, event);
      } else if (event.kind() == ElectionEvent.Kind.ENDED) {
        onEnded(tokens, event);
      }
    }
  }

  private void onGranted(ElectionTokens tokens, ElectionEvent event) {
    long token = event.token().orElseThrow().value();
    if (token == tokens.lastToken) {
      throw new ViolationException("I2", "token " + token + " is granted twice: " + event);
    }
    if (token < tokens.lastToken) {
      throw new ViolationException("I3", event + " comes after token " + tokens.lastToken);
    }
    if (tokens.heldToken > 0) {
      throw new ViolationException("C-1", event + " is granted over " + tokens.heldToken);
    }
    tokens.lastToken = token;
    tokens.heldToken = token;
    grantCount++;
  }

  private void onEnded(ElectionTokens tokens, ElectionEvent event) {
    if (tokens.heldToken != event.token().orElseThrow().value()) {
      throw new ViolationException(
          "C-1", event + " ends what is not held: that is " + tokens.heldToken);
    }
    tokens.heldToken = 0;
    event.reason().ifPresent(_ -> ends.add(event));
  }

  /** The cluster was restored from a backup, whose open leaderships end without an event. */
  void onRestore() {
    elections.values().forEach(tokens -> tokens.heldToken = 0);
  }

  /**
   * The write that removes an election reports no event for the leadership that it ends. The
   * election's tokens stay used.
   */
  void onRemoval(ElectionName election) {
    elections.computeIfAbsent(election.value(), _ -> new ElectionTokens()).heldToken = 0;
  }

  /**
   * Continues from a rolled-back record, or from the state that a process rewrote it with.
   *
   * @param heldToken the token of the current leadership; 0 if there is none
   */
  void resetTo(ElectionName election, long lastToken, long heldToken) {
    ElectionTokens tokens = elections.computeIfAbsent(election.value(), _ -> new ElectionTokens());
    tokens.lastToken = lastToken;
    tokens.heldToken = heldToken;
  }

  public long grantCount() {
    return grantCount;
  }

  /** Why leaderships ended, in order. */
  public List<EndReason> endReasons() {
    return ends.stream().map(it -> it.reason().orElseThrow()).toList();
  }

  List<ElectionEvent> ends() {
    return ends;
  }
}
