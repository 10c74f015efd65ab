package dev.incumbent.store.internal;

import dev.incumbent.election.ElectionName;
import dev.incumbent.store.Sighting;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** A store whose notifications can carry single records. No method blocks. */
public interface RecordChannel {
  /** The watch of one record. It starts again if it fails. */
  interface RecordSubscription {
    /** Whether it reports the change at this revision, or else will report its own end. */
    boolean covers(long revision);

    void close();
  }

  /**
   * Is called instead of {@code LeaseStore.onChange}, and also delivers each change's revision, or
   * 0 if that is unknown.
   */
  void onRevision(ObjLongConsumer<ElectionName> changed);

  /**
   * Starts to watch a record.
   *
   * @param changed receives each new record, which is as durable as a read one. It receives an
   *     empty value if the record must be read, for example because the watch has ended
   */
  RecordSubscription watch(ElectionName election, Consumer<Optional<Sighting>> changed);
}
