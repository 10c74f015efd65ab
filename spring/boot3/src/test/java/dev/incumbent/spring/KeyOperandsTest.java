package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.spring.internal.locks.KeyOperands;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import kotlin.jvm.JvmInline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/** A key that contains an object's identity is rejected. */
class KeyOperandsTest {
  public static class Id {
    public final long value = 42;
  }

  public record Request(Id id) {}

  public record RecordId(long value) {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'a:' + #id                      | true
          (#id) + ':a'                      | true
          'a:' + #request.id              | true
          'a:' + #request                 | true
          (#id).toString()                  | true
          T(String).format('a:%s', #id)   | true
          'a@b:' + #id.value              | false
          'a@b:' + #record                | false
          'a@b:' + {1, 2} + null          | false
          'java.lang.Integer@1:' + 1      | false
          """)
  void findsAnOperandWithoutToString(String key, boolean isReported) {
    Id id = new Id();
    var context = new StandardEvaluationContext();
    context.setVariables(Map.of("id", id, "request", new Request(id), "record", new RecordId(42)));
    String text = (String) new SpelExpressionParser().parseRaw(key).getValue(context);

    var operands = new KeyOperands(context);

    assertThat(new SpelExpressionParser().parseRaw(key).getValue(context)).isEqualTo(text);
    assertThat(operands.withoutToString(text).distinct().toList())
        .isEqualTo(isReported ? List.of(Id.class) : List.of());
  }

  /** What the Kotlin compiler generates for a value class. */
  @JvmInline
  public record OrderId(long value) {
    @Override
    public String toString() {
      return value < 100 ? "OrderId(value=" + value + ")" : value < 200 ? "#" + value : "" + value;
    }
  }

  @Test
  void k3_rejectsABoxedValueClassInAJoinedKeyUnlessItsTextIsThatOfItsValue() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
        .withPropertyValues("incumbent.coordinator=mem:" + UUID.randomUUID())
        .withBean(Orders.class)
        .run(context -> {
          Orders orders = context.getBean(Orders.class);
          for (Runnable call :
              List.<Runnable>of(
                  () -> orders.joined(new OrderId(42)),
                  () -> orders.joined(new OrderId(142)),
                  () -> orders.formatted(new OrderId(42)))) {
            assertThatThrownBy(call::run).hasMessageContainingAll("boxed OrderId", "#id.value");
          }
          assertThat(orders.joined(new OrderId(242))).isEqualTo(orders.joined(242L));
          assertThat(orders.remedied(new OrderId(42))).isEqualTo(orders.joined(42L));
          assertThat(orders.whole(new OrderId(42))).isEqualTo(orders.whole(42L));
          assertThat(orders.whole(List.of(new OrderId(42)))).isEqualTo(orders.whole(42L));
        });
  }

  static class Orders {
    @ClusterLock(name = "orders", key = "'acme:' + #id")
    public ElectionName joined(Object id) {
      return election();
    }

    @ClusterLock(name = "orders", key = "T(String).format('acme:%s', #id)")
    public ElectionName formatted(Object id) {
      return election();
    }

    @ClusterLock(name = "orders", key = "'acme:' + #id.value")
    public ElectionName remedied(Object id) {
      return election();
    }

    @ClusterLock(name = "orders", key = "#id")
    public ElectionName whole(Object id) {
      return election();
    }

    private static ElectionName election() {
      return CurrentLeadership.find().orElseThrow().election();
    }
  }

  @Test
  void k3_rejectsTheCallAndNamesTheClass() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
        .withPropertyValues("incumbent.coordinator=mem:" + UUID.randomUUID())
        .withBean(Editor.class)
        .run(context -> {
          Editor editor = context.getBean(Editor.class);
          assertThat(editor.edit("acme", new RecordId(42))).isEqualTo(new RecordId(42));
          assertThatThrownBy(() -> editor.edit("acme", new Id()))
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessageContainingAll("Editor.edit()", Id.class.getName(), "toString()");
        });
  }

  static class Editor {
    @ClusterLock(name = "documents", key = "#tenant + ':' + #id")
    public Object edit(String tenant, Object id) {
      return id;
    }
  }
}
