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
 * Connects the coordinator's state machine to the engine: decodes and applies entries, and reports
 * each result to the session host.
 *
 * <p>An entry or snapshot in an unknown format is rejected before any of it is applied, with an
 * error that names the format. The engine then stops the node.
 *
 * <p>The state's index is the log index plus the index of the initial state. It therefore keeps
 * increasing across a restore, which observers rely on.
 *
 * <p>Bounds: the apply thread blocks once {@link #MAX_UNREPORTED} applied entries are waiting for
 * the loop.
 *
 * <p>Threads: the engine's apply thread.
 */
final class ReplicatedCoordinator implements ReplicatedMachine {
  static final int MAX_UNREPORTED = 1_024;

  private final StateConfig config;
  private final CoordinatorStateMachine machine;
  private final NodeLoop loop;
  private final HostDriver host;
  private final Semaphore unreported = new Semaphore(MAX_UNREPORTED);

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
    deliver(new HostEvent.EntryApplied(applied, machine.state()));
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
    deliver(new HostEvent.StateInstalled(machine.state()));
  }

  /** Returns the state's index before the log's first entry. */
  long baseIndex() {
    return before;
  }

  private void deliver(HostEvent event) {
    unreported.acquireUninterruptibly();
    loop.arrived(() -> {
      host.deliverNow(event);
      unreported.release();
    });
  }

  /** Unblocks the apply thread permanently, because the loop has stopped. */
  void release() {
    unreported.release(Integer.MAX_VALUE / 2);
  }
}
