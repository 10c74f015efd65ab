package dev.incumbent.hibernate.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class FieldEqualityTest {
  static class Part {
    Object value;
    Part self = this;
    transient Object cache = new Object();

    Part(Object value) {
      this.value = value;
    }
  }

  static class Secret {
    final transient String text;

    Secret(String text) {
      this.text = text;
    }
  }

  static class Inherited extends Part {
    Inherited(Object value) {
      super(value);
    }
  }

  @Test
  void findsADifferenceInEveryKindOfContainerDespiteCycles() {
    List<Function<Integer, Object>> values =
        List.of(
            it -> it,
            it -> new int[] {it},
            it -> new Part[] {new Part(it)},
            it -> List.of(new Inherited(it)),
            it -> Set.of(new Part(0), new Part(it)),
            it -> Map.of("key", new Part(it)),
            it -> Optional.of(new Part(it)));
    for (Function<Integer, Object> value : values) {
      Part part = new Part(value.apply(1000));
      Part twin = new Part(value.apply(1000));
      assertThat(FieldEquality.holds(part, twin, new Part(value.apply(1000)))).isTrue();
      assertThat(FieldEquality.holds(part, twin, new Part(value.apply(2000)))).isFalse();
      assertThat(FieldEquality.holds(part, twin, new Part(null))).isFalse();
    }
  }

  @Test
  void aTransientFieldCountsIfCopiesAgreeOnIt() {
    assertThat(FieldEquality.holds(new Secret("a"), new Secret("a"), new Secret("a"))).isTrue();
    assertThat(FieldEquality.holds(new Secret("a"), new Secret("a"), new Secret("b"))).isFalse();
  }

  @Test
  void theOrderOfAQueueOrALinkedSetCounts() {
    List<Function<List<Integer>, Object>> kinds = List.of(ArrayDeque::new, LinkedHashSet::new);
    for (var kind : kinds) {
      Object ordered = kind.apply(List.of(1, 2));
      assertThat(FieldEquality.holds(ordered, ordered, kind.apply(List.of(1, 2)))).isTrue();
      assertThat(FieldEquality.holds(ordered, ordered, kind.apply(List.of(2, 1)))).isFalse();
    }
  }
}
