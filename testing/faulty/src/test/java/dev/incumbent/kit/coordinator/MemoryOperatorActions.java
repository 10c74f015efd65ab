package dev.incumbent.kit.coordinator;

import dev.incumbent.election.Conditions;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.coordinator.ElectionState.Inherited;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Applies operator actions to elections. Guarded by the backend. */
final class MemoryOperatorActions {
  private final Elector elector;
  private final CoordinatorDefect defect;

  MemoryOperatorActions(Elector elector, CoordinatorDefect defect) {
    this.elector = elector;
    this.defect = defect;
  }

  void act(ElectionState state, OperatorAct act, String by) {
    String what =
        switch (act) {
          case OperatorAct.Pause _ -> pause(state, true);
          case OperatorAct.Resume _ -> pause(state, false);
          case OperatorAct.RetireFence(var fence) -> retire(state, fence);
          case OperatorAct.ForgetPredecessor(var token) -> forget(state, token);
          case OperatorAct.ConfirmDead(var token) -> confirmDead(state, token);
          case OperatorAct.RaiseFloor raise -> raise(state, raise);
        };
    if (defect != CoordinatorDefect.RECORDS_NO_OPERATOR_ACTIONS) {
      state.notes.add(0, new Conditions.Note(0, by, what));
    }
    elector.grant(state);
  }

  private static String pause(ElectionState state, boolean paused) {
    state.paused = paused;
    return paused ? "paused" : "resumed";
  }

  private String retire(ElectionState state, String fence) {
    if (defect != CoordinatorDefect.KEEPS_RETIRED_FENCES) {
      state.inherited.replaceAll(it -> without(it, fence));
    }
    return "fence " + fence + " retired";
  }

  private static Inherited without(Inherited it, String fence) {
    Set<String> fences = new TreeSet<>(it.fences());
    fences.remove(fence);
    return new Inherited(it.by(), it.token(), it.grant(), fences);
  }

  private String forget(ElectionState state, FencingToken token) {
    if (state.inherited.stream().noneMatch(it -> it.token().equals(token))) {
      throw Failure.of(FailureCode.NOT_FOUND, "nothing is inherited of " + token).toException();
    }
    if (defect != CoordinatorDefect.KEEPS_FORGOTTEN_PREDECESSORS) {
      state.inherited.removeIf(it -> it.token().equals(token));
    }
    return "predecessor " + token + " forgotten";
  }

  private String confirmDead(ElectionState state, FencingToken token) {
    if (defect == CoordinatorDefect.IGNORES_CONFIRMED_DEATHS) {
      return "noted";
    }
    if (state.holder.filter(held -> held.token().equals(token)).isPresent()) {
      elector.end(state, EndReason.CONFIRMED_DEAD, Optional.empty());
    } else {
      state.inherited.removeIf(it -> it.token().equals(token));
      state.delay = state.delay.filter(delay -> !delay.token().equals(token));
    }
    return "death of " + token + " confirmed";
  }

  private String raise(ElectionState state, OperatorAct.RaiseFloor raise) {
    long above = raise.above();
    long highest = FencingToken.highestFloor(elector.newestToken().value());
    if (above > highest && !raise.forced() && defect != CoordinatorDefect.ACCEPTS_ANY_FLOOR) {
      throw Failure.rejected(
              "floor of election " + state.name, Long.toString(above), "1 to " + highest)
          .toException();
    }
    if (defect != CoordinatorDefect.RAISES_NO_FLOOR) {
      elector.raise(above);
    }
    return "floor raised above " + above;
  }
}
