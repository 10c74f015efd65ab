package dev.incumbent.kit.coordinator;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionEvent.Kind;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.kit.coordinator.ElectionState.Held;
import dev.incumbent.kit.coordinator.ElectionState.Inherited;
import dev.incumbent.kit.coordinator.ElectionState.QueueEntry;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Grants and ends the leaderships of all elections, and logs the events. Guarded by the backend.
 */
final class Elector {
  private static final int MANY = 4;

  final TreeMap<ElectionName, ElectionState> elections = new TreeMap<>();
  final Map<FencingToken, EndReason> ends = new HashMap<>();
  final List<ElectionEvent> log = new ArrayList<>();

  private final CoordinatorDefect defect;
  private final LongSupplier clock;
  private long lastToken;
  private long lastGrant;

  Elector(CoordinatorDefect defect, LongSupplier clock) {
    this.defect = defect;
    this.clock = clock;
  }

  void restart() {
    if (defect == CoordinatorDefect.RESETS_ITS_COUNTER_ON_RESTART) {
      lastToken = 0;
    }
  }

  FencingToken newestToken() {
    return new FencingToken(Math.max(1, lastToken));
  }

  ElectionState require(ElectionName election) {
    ElectionState state = elections.get(election);
    if (state == null && defect == CoordinatorDefect.ANSWERS_FOR_UNKNOWN_ELECTIONS) {
      return new ElectionState(election);
    }
    if (state == null) {
      throw Failure.of(FailureCode.NOT_FOUND, "there is no election " + election).toException();
    }
    return state;
  }

  Optional<Held> current(ElectionName election, FencingToken token) {
    return Optional.ofNullable(elections.get(election))
        .flatMap(c -> c.holder)
        .filter(h -> h.token().equals(token));
  }

  void join(ElectionState state, QueueEntry entry) {
    state.queue.add(entry);
    if (defect != CoordinatorDefect.IGNORES_PRIORITIES) {
      state.queue.sort((a, b) -> Integer.compare(b.priority(), a.priority()));
    }
    publish(Kind.JOINED, state, entry, Optional.empty(), Optional.empty());
    grant(state);
  }

  void promoted(ElectionState state, Held held) {
    state.holder = Optional.of(held.asPromoted());
    state.inherited.clear();
    publish(Kind.PROMOTED, state, held.by(), Optional.of(held), Optional.empty());
    if (defect == CoordinatorDefect.GRANTS_AGAIN_WHILE_MANY_WAIT && state.queue.size() >= MANY) {
      end(state, EndReason.RESIGNED, Optional.empty());
    }
  }

  void end(ElectionState state, EndReason reason, Optional<CandidateName> successor) {
    Held held = state.holder.orElseThrow();
    state.holder = Optional.empty();
    ends.put(held.token(), reason);
    if (!reason.clean() && held.promoted()) {
      state.inherited.add(new Inherited(held.by(), held.token(), held.grant(), held.toClaim()));
    }
    delay(state, held, reason);
    addToHistory(state, held, reason);
    publish(Kind.ENDED, state, held.by(), Optional.of(held), Optional.of(reason));
    reuseTokenIfDefective(reason);
    if (defect == CoordinatorDefect.WAITS_FOR_AN_ABSENT_SUCCESSOR) {
      state.waitsFor = successor;
    }
    successor.ifPresent(name -> moveToFront(state, name));
    grant(state);
  }

  private void addToHistory(ElectionState state, Held held, EndReason reason) {
    if (defect == CoordinatorDefect.FORGETS_RESIGNATIONS && reason == EndReason.RESIGNED) {
      return;
    }
    QueueEntry by = held.by();
    state.history.addFirst(
        new ElectionView.Past(
            by.candidate(), by.session(), held.token(), held.grant(), reason, 0, 0, ""));
  }

  private void delay(ElectionState state, Held held, EndReason reason) {
    long nanos = held.by().lockDelayNanos();
    boolean clean = reason.clean() && defect != CoordinatorDefect.DELAYS_AFTER_CLEAN_ENDS;
    if (nanos > 0 && !clean && reason != EndReason.PROMOTION_FAILED) {
      long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
      state.delay =
          Optional.of(new ElectionState.Delay(held.token(), millis, clock.getAsLong() + nanos));
    }
  }

  /** Clears expired lock delays, and grants every vacant election that is no longer blocked. */
  void grantDue() {
    for (ElectionState state : elections.values()) {
      state.delay = state.delay.filter(d -> d.untilNanos() - clock.getAsLong() > 0);
      grant(state);
    }
  }

  void grant(ElectionState state) {
    if (state.holder.isPresent() || state.queue.isEmpty() || waits(state)) {
      return;
    }
    QueueEntry next = state.queue.remove(0);
    lastGrant++;
    List<Inherited> predecessors =
        defect == CoordinatorDefect.FORGETS_PREDECESSORS ? List.of() : List.copyOf(state.inherited);
    state.holder = Optional.of(Held.of(next, nextToken(), new GrantId(1, lastGrant), predecessors));
    publish(Kind.GRANTED, state, next, state.holder, Optional.empty());
  }

  /**
   * Requeues a holder whose claim a fence rejected, so that it is granted a token above the
   * fence's.
   */
  void raiseFor(ElectionState state, Held held, long above) {
    if (defect != CoordinatorDefect.IGNORES_THE_FLOOR) {
      raise(above);
    }
    state.queue.add(0, held.by());
    end(state, EndReason.PROMOTION_FAILED, Optional.empty());
  }

  void raise(long above) {
    lastToken = Math.max(lastToken, above);
  }

  /** Updates the metadata of a queued or leading candidate, and returns whether it exists. */
  boolean update(ElectionState state, SessionId session, CandidateName candidate, Bytes metadata) {
    Optional<QueueEntry> entry =
        Stream.concat(state.holder.map(Held::by).stream(), state.queue.stream())
            .filter(s -> s.is(session, candidate))
            .findFirst();
    if (entry.isPresent() && defect != CoordinatorDefect.KEEPS_OLD_METADATA) {
      state.queue.replaceAll(s -> s.is(session, candidate) ? s.withMetadata(metadata) : s);
      state.holder =
          state.holder.map(h -> h.by().is(session, candidate) ? h.withMetadata(metadata) : h);
    }
    if (entry.isPresent() && defect != CoordinatorDefect.OMITS_UPDATE_EVENTS) {
      QueueEntry shown = entry.get().withMetadata(metadata);
      publish(Kind.UPDATED, state, shown, Optional.empty(), Optional.empty());
    }
    return entry.isPresent();
  }

  private FencingToken nextToken() {
    lastToken++;
    if (defect == CoordinatorDefect.COUNTS_TO_FIVE && lastToken > 5) {
      lastToken = 1;
    }
    return new FencingToken(lastToken);
  }

  private void reuseTokenIfDefective(EndReason reason) {
    boolean clean = reason.clean() && defect == CoordinatorDefect.REUSES_A_TOKEN_AFTER_A_CLEAN_END;
    boolean crash =
        reason == EndReason.EXPIRED && defect == CoordinatorDefect.REUSES_A_TOKEN_AFTER_A_CRASH;
    if (clean || crash) {
      lastToken--;
    }
  }

  private boolean waits(ElectionState state) {
    boolean paused = state.paused && defect != CoordinatorDefect.GRANTS_WHILE_PAUSED;
    boolean delayed = state.delay.isPresent() && defect != CoordinatorDefect.IGNORES_LOCK_DELAYS;
    return paused || delayed || waitsForAbsentSuccessor(state);
  }

  private static boolean waitsForAbsentSuccessor(ElectionState state) {
    return state
        .waitsFor
        .filter(name -> state.queue.stream().noneMatch(s -> s.candidate().equals(name)))
        .isPresent();
  }

  private void moveToFront(ElectionState state, CandidateName name) {
    Optional<QueueEntry> named =
        state.queue.stream().filter(s -> s.candidate().equals(name)).findFirst();
    if (named.isPresent() && defect != CoordinatorDefect.IGNORES_THE_NAMED_SUCCESSOR) {
      state.queue.remove(named.get());
      state.queue.add(0, named.get());
    }
  }

  private void publish(
      Kind kind,
      ElectionState state,
      QueueEntry entry,
      Optional<Held> held,
      Optional<EndReason> reason) {
    boolean swapped = defect == CoordinatorDefect.SWAPS_EVENTS && kind == Kind.PROMOTED;
    log.add(
        swapped ? log.size() - 1 : log.size(),
        new ElectionEvent(
            new ElectionEvent.Position(log.size(), 0),
            state.name,
            kind,
            entry.candidate(),
            entry.session(),
            held.map(Held::token),
            held.map(Held::grant),
            reason,
            entry.metadata()));
  }
}
