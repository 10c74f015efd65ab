package dev.incumbent.lab.simulation.outsider;

import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.List;
import java.util.stream.Stream;

/** What is wrong with an {@link Outsider}. */
enum Mistake {
  /** Its requests are malformed, or name a leadership of another session. */
  BAD_REQUESTS(25, true),
  /** Its TTL is above the coordinator's maximum. */
  TTL_TOO_LONG(7, true),
  /** The same, but it may fall back to a shorter one, as a lock group does. */
  TTL_SHORTENED(10, false),
  /** It makes more concurrent changes than may wait. */
  FLOOD(3, false),
  /** It uses more elections than a store's client remembers. */
  MANY_ELECTIONS(4, true),
  /** It has more observers than a coordinator allows. */
  MANY_OBSERVERS(3, true),
  /** Its health check always takes longer than its timeout. */
  SLOW_HEALTH_CHECK(5, true),
  /** Its certificate has no permission. */
  NO_PERMISSION(10, false),
  /** It may only observe. */
  OBSERVES_ONLY(10, false),
  /** It may lead only other elections. */
  LEADS_ELSEWHERE(10, false),
  /** Its TLS handshakes fail, some of them slowly. */
  BAD_CERTIFICATE(10, false);

  private final int weight;
  private final boolean appliesToStores;

  Mistake(int weight, boolean appliesToStores) {
    this.weight = weight;
    this.appliesToStores = appliesToStores;
  }

  static Mistake choose(SeededRandom random, boolean onStore) {
    List<Mistake> weighted =
        Stream.of(values())
            .filter(it -> it.appliesToStores || !onStore)
            .flatMap(it -> Stream.generate(() -> it).limit(it.weight))
            .toList();
    return weighted.get(random.index(weighted.size()));
  }

  /** Whether no campaign or change of the client can succeed. */
  boolean preventsChanges() {
    return switch (this) {
      case TTL_TOO_LONG, NO_PERMISSION, OBSERVES_ONLY, LEADS_ELSEWHERE, BAD_CERTIFICATE -> true;
      case BAD_REQUESTS, TTL_SHORTENED, FLOOD, MANY_ELECTIONS, MANY_OBSERVERS, SLOW_HEALTH_CHECK ->
          false;
    };
  }
}
