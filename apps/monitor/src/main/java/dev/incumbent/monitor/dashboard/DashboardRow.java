package dev.incumbent.monitor.dashboard;

import dev.incumbent.election.internal.ElectionKind.ShardName;
import dev.incumbent.monitor.health.ElectionHealth;
import dev.incumbent.monitor.health.ElectionHealth.Kind;
import dev.incumbent.monitor.health.ElectionHealth.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One row of the list: an election, a lock group, or a shard group with its shards and member
 * slots.
 *
 * @param concerns the most urgent first; a group has one for each cause
 */
record DashboardRow(
    String name, boolean isGroup, List<ElectionHealth> elections, List<Concern> concerns) {

  /** In order of name. */
  static List<DashboardRow> of(
      List<ElectionHealth> elections, Function<ElectionHealth, List<Concern>> explain) {
    List<DashboardRow> rows = new ArrayList<>();
    Map<String, List<ElectionHealth>> groups = new HashMap<>();
    for (ElectionHealth it : elections) {
      it.shard()
          .map(ShardName::group)
          .or(() -> it.lockGroup().map(_ -> it.entryName()))
          .ifPresentOrElse(
              group -> groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(it),
              () -> rows.add(new DashboardRow(it.name(), false, List.of(it), explain.apply(it))));
    }
    groups.forEach((name, members) -> {
      Stream<Concern> all = members.stream().flatMap(it -> explain.apply(it).stream());
      List<Concern> causes =
          Concern.byCause(all, it -> it).stream().map(it -> it.getFirst()).toList();
      rows.add(new DashboardRow(name, true, members, causes));
    });
    rows.sort(Comparator.comparing(DashboardRow::name));
    return rows;
  }

  Kind kind() {
    Kind first = elections.getFirst().kind();
    return isGroup && first != Kind.STRIPE ? Kind.SHARD : first;
  }

  /** The shards by number, without vacant ones that the group has retired. */
  List<ElectionHealth> shards() {
    return elections.stream()
        .filter(it -> it.kind() == Kind.SHARD)
        .filter(it -> it.leader().isPresent() || !it.problems().isEmpty())
        .sorted(Comparator.comparingInt(it -> it.shard().orElseThrow().number()))
        .toList();
  }

  /** How many of a group's shards have a problem of this kind, such as "3 of 64 shards". */
  Optional<String> extent(Concern concern) {
    Problem problem = Problem.valueOf(concern.kind().name());
    List<ElectionHealth> shards = shards();
    return Optional.of(shards.stream().filter(it -> it.problems().contains(problem)).count())
        .filter(it -> it > 0)
        .map(it -> it + " of " + shards.size() + " shards");
  }
}
