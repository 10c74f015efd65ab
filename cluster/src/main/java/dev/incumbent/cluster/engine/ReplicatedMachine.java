package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jetbrains.annotations.ApiStatus;

/**
 * The deterministic state machine that the log drives.
 *
 * <p>Threads: {@link #apply}, {@link #view} and {@link #restore} are called one at a time, by the
 * apply thread, or before it runs by the thread that starts the engine. Another thread writes a
 * {@link View} concurrently with {@link #apply}.
 */
@ApiStatus.Internal
public interface ReplicatedMachine {

  /**
   * Applies the next entry. Indexes increase, with gaps for the engine's own entries.
   *
   * <p>An exception stops the node, because this replica can no longer follow the others.
   */
  void apply(long term, long index, byte[] entry);

  /** Returns an immutable view of the current state. It must be cheap for a state of any size. */
  View view();

  /**
   * Replaces the whole state by a snapshot: at start-up, and when the leader sends one.
   *
   * @param term the term of the last entry in the snapshot
   * @param index the index of the last entry in the snapshot
   */
  void restore(InputStream snapshot, long term, long index) throws IOException;

  /** The state at one log index. */
  interface View {

    /** Writes what {@link ReplicatedMachine#restore} reads; does not close the stream. */
    void writeTo(OutputStream out) throws IOException;
  }
}
