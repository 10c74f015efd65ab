package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.ReplicatedMachine;
import dev.incumbent.cluster.folder.NodeIdentity;
import dev.incumbent.core.codec.LogEntryCodec;
import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.CoordinatorStateMachine;
import dev.incumbent.core.machine.SnapshotCodec;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * The coordinator's state machine as the engine drives it: decodes entries, applies them, and tells
 * the session host what each did.
 *
 * <p>An entry or a snapshot of an unknown format is refused by name before anything of it is
 * applied; the engine then takes the node out of service.
 *
 * <p>The state counts log indexes on from the state before the first entry, so that they grow
 * through a restore, too: observers go by them.
 *
 * <p>Bounds: at most {@link #MAX_UNTOLD} entries are applied that the loop has not taken note of;
 * the apply thread waits for it beyond that.
 *
 * <p>Threads: the engine's apply thread.
 */
final class ReplicatedCoordinator implements ReplicatedMachine {
  static final int MAX_UNTOLD = 1_024;

  private final StateConfig config;
  private final CoordinatorStateMachine machine;
  private final NodeLoop loop;
  private final HostDriver host;
  private final Semaphore untold = new Semaphore(MAX_UNTOLD);

  private final long before;
  private boolean needsSnapshot;

  /**
   * @param initial the state before the log's first entry
   * @param admission present if the node joined later, and so lacks that state
   */
  ReplicatedCoordinator(
      CoordinatorState initial,
      Optional<NodeIdentity.Admission> admission,
      StateConfig config,
      NodeLoop loop,
      HostDriver host) {
    this.config = config;
    this.machine = new CoordinatorStateMachine(config);
    this.machine.restore(initial);
    this.before = admission.map(NodeIdentity.Admission::baseIndex).orElse(initial.index());
    this.needsSnapshot = admission.isPresent();
    this.loop = loop;
    this.host = host;
  }

  @Override
  public void apply(long term, long index, byte[] entry) {
    if (needsSnapshot) {
      throw new IllegalStateException("a node that joined later must start from a snapshot");
    }
    LogEntry decoded = LogEntryCodec.decode(entry);
    ApplyResult applied = machine.apply(term, before + index, decoded);
    tell(new HostEvent.EntryApplied(applied, machine.state()));
  }

  @Override
  public View view() {
    CoordinatorState state = machine.state();
    return out -> SnapshotCodec.write(state, out);
  }

  @Override
  public void restore(InputStream snapshot, long term, long index) throws IOException {
    machine.restore(SnapshotCodec.read(snapshot, config));
    needsSnapshot = false;
    tell(new HostEvent.StateInstalled(machine.state()));
  }

  /** The state's index before the log's first entry. */
  long baseIndex() {
    return before;
  }

  private void tell(HostEvent event) {
    untold.acquireUninterruptibly();
    loop.arrived(
        () -> {
          host.tellNow(event);
          untold.release();
        });
  }

  /** The loop takes note of nothing any more: nothing waits for it. */
  void release() {
    untold.release(Integer.MAX_VALUE / 2);
  }
}
