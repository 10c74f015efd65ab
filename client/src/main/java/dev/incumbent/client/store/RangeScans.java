package dev.incumbent.client.store;

import dev.incumbent.election.ElectionName;
import dev.incumbent.store.LeaseStore;
import java.util.List;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/** A store that must read the vacant records to find the held ones, and can do so in ranges. */
@ApiStatus.Internal
public interface RangeScans {
  /**
   * The names found in a range, and the position after which the next one starts, if any. In a scan
   * for the locks of all groups, that need not be a name, and only a full page is sorted.
   */
  record NameRange(List<ElectionName> names, Optional<String> end) {}

  /**
   * Like {@link LeaseStore#listHeld}, for a bounded number of records. A range that starts in a
   * wide group ends with that group at the latest.
   */
  NameRange scanHeld(String prefix, String after, int limit, boolean locksOnly);
}
