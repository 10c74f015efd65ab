package dev.incumbent.lab.simulation;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.node.HostAction;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.store.StoredRecord;
import java.util.List;

/**
 * The hooks by which a test breaks one rule, at the boundary between the production code and its
 * simulated hosts. A simulation that has never detected a defect proves nothing. The defaults
 * change nothing.
 */
public interface Mutation {
  /** Breaks no rule. */
  Mutation NONE = new Mutation() {};

  /** The entry to append to the Raft log in that term, given the state before it. */
  default LogEntry logEntry(long term, LogEntry entry, CoordinatorState state) {
    return entry;
  }

  /** The event that a cluster node receives. */
  default HostEvent nodeEvent(HostEvent event) {
    return event;
  }

  /** The time that a cluster node's clock shows for that event. */
  default long nodeNanos(HostEvent event, long nanos) {
    return nanos;
  }

  /** The actions that a cluster node performs for that event. */
  default List<HostAction> nodeActions(HostEvent event, List<HostAction> actions) {
    return actions;
  }

  /** The actions that a client performs. */
  default List<ClientAction> clientActions(List<ClientAction> actions) {
    return actions;
  }

  /** The messages that a client receives instead of this one; empty to drop it. */
  default List<ServerMessage> clientMessages(ServerMessage message) {
    return List.of(message);
  }

  /** The event that a private node receives. */
  default StoreEvent privateNodeEvent(StoreEvent event) {
    return event;
  }

  /** The time that a private node's clocks show for that event. */
  default ClockReading privateNodeClock(StoreEvent event, ClockReading reading) {
    return reading;
  }

  /** The actions that a private node performs for that event. */
  default List<StoreAction> privateNodeActions(StoreEvent event, List<StoreAction> actions) {
    return actions;
  }

  /** Whether nodes reject a peer whose data directory lacks a start marker that they have seen. */
  default boolean rejectsCopiedDirectories() {
    return true;
  }

  /** Whether the compare-and-set store retains the record that was just written. */
  default boolean retainsRecord(StoredRecord record) {
    return true;
  }

  /** Whether a compare-and-set succeeds, given the result of its comparison. */
  default boolean compareAndSetSucceeds(boolean versionMatches) {
    return versionMatches;
  }

  /** Whether the fenced storage accepts a write, given the verdict of the fence rule. */
  default boolean fenceAdmits(boolean admitted) {
    return admitted;
  }

  /** Whether a claimed fence confirms a leader, given whether the claim is that leader's. */
  default boolean fenceConfirms(boolean isOwnClaim) {
    return isOwnClaim;
  }

  /** Whether a fence ends the leadership whose write it rejects as stale. */
  default boolean endsStaleLeaderships() {
    return true;
  }
}
