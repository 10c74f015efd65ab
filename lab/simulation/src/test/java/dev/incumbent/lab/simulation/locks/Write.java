package dev.incumbent.lab.simulation.locks;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.PlainRecords;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.simulation.renewals.port.Row;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A conditional write, which is also the record once it has taken effect.
 *
 * @param ifVersion empty for an unread grant
 * @param seenToken the largest token of that key that the writer had seen when it sent this
 */
record Write(
    LockProcess writer,
    String key,
    OptionalLong ifVersion,
    Row row,
    Optional<String> server,
    boolean quiet,
    long sentNanos,
    long seenToken) {
  boolean isUnread() {
    return ifVersion.isEmpty();
  }

  boolean isMarked() {
    return row.version() == PlainRecords.marker(row.token());
  }

  RecordState decode() {
    return RecordState.decode(new ElectionName(key), Bytes.copyOf(row.body().array()));
  }

  @Override
  public String toString() {
    return "%s's %swrite %s of index %s%s: token %s, %s"
        .formatted(
            writer,
            isUnread() ? "unread " : "",
            row.version(),
            decode().index(),
            isMarked() ? ", marked" : "",
            row.token(),
            decode().view());
  }
}
