package dev.incumbent.hibernate.internal;

import static org.assertj.core.api.Assertions.assertThat;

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
      assertThat(FieldEquality.holds(part, new Part(value.apply(1000)))).isTrue();
      assertThat(FieldEquality.holds(part, new Part(value.apply(2000)))).isFalse();
      assertThat(FieldEquality.holds(part, new Part(null))).isFalse();
    }
  }
}
