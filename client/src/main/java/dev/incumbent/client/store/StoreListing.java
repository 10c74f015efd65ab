package dev.incumbent.client.store;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.store.LeaseStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists a store's names without the idle elections of wide lock groups. The first election of each
 * is kept, so that an idle group is still visible.
 */
final class StoreListing {
  private StoreListing() {}

  /** Like {@link LeaseStore#list}, with two more queries for each wide group. */
  static List<ElectionName> page(LeaseStore store, String prefix, String after, int limit) {
    if (!store.listsHeld()) {
      return store.list(prefix, after, limit);
    }
    List<ElectionName> names = new ArrayList<>();
    String last = after;
    while (names.size() < limit) {
      int room = limit - names.size();
      Optional<String> group = findSkippedGroup(last, prefix);
      if (group.isPresent()) {
        String end = LockNames.wideEnd(group.get());
        store.listHeld(LockNames.widePrefix(group.get()), last, room, false).stream()
            .filter(it -> it.value().compareTo(end) <= 0)
            .forEach(names::add);
        last = end;
        continue;
      }
      List<ElectionName> page = store.list(prefix, last, room);
      Optional<ElectionName> first =
          page.stream().filter(it -> findSkippedGroup(it.value(), prefix).isPresent()).findFirst();
      if (first.isEmpty()) {
        names.addAll(page);
        break;
      }
      names.addAll(page.subList(0, page.indexOf(first.get()) + 1));
      last = first.get().value();
    }
    return names;
  }

  private static Optional<String> findSkippedGroup(String name, String prefix) {
    return LockNames.parse(name)
        .filter(it -> it.isWide() && LockNames.prefix(it.group()).startsWith(prefix))
        .map(LockNames.Stripe::group);
  }
}
