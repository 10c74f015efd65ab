package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.internal.lineage.FenceOptOut;
import dev.incumbent.fence.jdbc.FencedWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a statement has been given for its next execution. */
final class PendingBatch {
  /** The entries that have their own SQL text. */
  final List<String> commands = new ArrayList<>();

  /** All leaderships under which the batch was filled; it may be executed later. */
  @Nullable NestedWriters writer;

  int size;

  /** Whether a parameter was a stream, which cannot be sent twice. */
  boolean hasStream;

  /** The entries' leaderships, except those that the calling thread has opted out of. */
  List<FencedWriter> fillers() {
    return writer == null || FenceOptOut.coversThread()
        ? List.of()
        : writer.all().stream().filter(it -> !FenceOptOut.coversOuter(it.grant())).toList();
  }

  void clear() {
    size = 0;
    commands.clear();
    writer = null;
  }
}
