package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import java.util.List;

/** Checks that the bounds of a listing lose no name, for every prefix of some awkward ones. */
final class Prefixes {
  private Prefixes() {}

  static void check(JdbcLeaseStore store) {
    check(store, "a\uffff", "a" + Character.toString(Character.MAX_CODE_POINT) + "b", "a𝕏b", "a中");
  }

  static void check(JdbcLeaseStore store, String... more) {
    String latin =
        "a,A/y,a/x,a/z,a-z,a b,a!b,a%b,a_b,a\\b,a'b,a?b,aÿb,aéb,az9z,b,g/lock/1,G/lock/2,g/lock/ÿ,g/locks,";
    List<String> names = List.of((latin + String.join(",", more)).split(",", -1));
    for (String name : names) {
      assertThat(store.compareAndSet(new ElectionName(name), 0, Stores.record(1, ""))).isTrue();
    }
    for (String name : names) {
      for (int length = 0; length <= name.codePointCount(0, name.length()); length++) {
        String prefix = name.substring(0, name.offsetByCodePoints(0, length));
        var listed = store.list(prefix, "", 100);
        assertThat(listed)
            .as(prefix)
            .map(ElectionName::value)
            .containsExactlyInAnyOrderElementsOf(
                names.stream().filter(it -> it.startsWith(prefix)).toList());
        assertThat(store.scanHeld(prefix, listed.getFirst().value(), 100, false).names())
            .isEqualTo(listed.subList(1, listed.size()));
      }
    }
  }
}
