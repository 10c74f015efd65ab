package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.files.FileFence;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

/** A {@link ClusterLock} that cannot work fails the start. */
class ClusterLockStartupTest {
  private final ClusterLockInterceptor locks =
      new ClusterLockInterceptor(new DefaultListableBeanFactory());

  private static Method method(String name) {
    return Stream.of(Mistakes.class.getDeclaredMethods())
        .filter(it -> it.getName().equals(name))
        .findAny()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          sealed      | final, private or static
          future      | its CompletableFuture continues
          publisher   | its Publisher continues
          syntax      | EL1
          misspelled  | The key uses #di, which is not a parameter
          position    | The key uses #p1
          noHash      | names no parameter
          dynamicName | Put the expression into 'key'
          badWait     | 'soon' is not a valid duration
          negative    | waitFor is '-1s'
          """)
  void rejectsADeclaration(String name, String message) {
    assertThatThrownBy(() -> locks.register(method(name)))
        .hasMessageContainingAll("@ClusterLock on Mistakes." + name + "()", message);
  }

  /** The JDK's classes have no parameter names. */
  @Test
  void explainsHowToKeepParameterNames() throws Exception {
    Method unnamed = List.class.getMethod("get", int.class);
    ClusterLock declared = method("keyed").getAnnotation(ClusterLock.class);
    assertThatThrownBy(
            () -> new ClusterLockMethod(unnamed, declared, new DefaultListableBeanFactory()))
        .hasMessageContaining("Compile with -parameters");
  }

  @ParameterizedTest
  @CsvSource({"named", "otherFences", "otherLease", "otherWidth"})
  void rejectsMethodsThatDisagreeAboutALock(String other) {
    locks.register(method("keyed"));
    assertThatThrownBy(() -> locks.register(method(other)))
        .hasMessageContaining("Mistakes.keyed() also locks 'a'");
  }

  @Test
  void failsTheStartWithoutACoordinatorOrWithAFenceThatCannotServeKeys() {
    ApplicationContextRunner plain =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class));
    ApplicationContextRunner connected =
        plain.withPropertyValues("incumbent.coordinator=mem:" + UUID.randomUUID());

    assertFails(plain.withBean(KeyedFile.class), "It needs a coordinator");
    assertFails(connected.withBean(KeyedFile.class), "There is no fence bean named 'file'");
    assertFails(
        connected.withBean(KeyedFile.class).withUserConfiguration(File.class),
        "serves one election");
    assertFails(connected.withBean(Hidden.class), "final, private or static");
  }

  private static void assertFails(ApplicationContextRunner runner, String message) {
    runner.run(
        it -> assertThat(it).getFailure().hasMessageContainingAll("@ClusterLock on", message));
  }

  static class File {
    @Bean
    FileFence file() {
      return FileFence.of(Path.of("target"));
    }
  }

  static class KeyedFile {
    @ClusterLock(name = "a", key = "#id", fences = "file")
    public void write(long id) {}
  }

  static class Hidden {
    @ClusterLock(name = "a")
    private void write() {}
  }

  abstract static class Mistakes {
    @ClusterLock(name = "a")
    final void sealed() {}

    @ClusterLock(name = "a")
    abstract CompletableFuture<String> future();

    @ClusterLock(name = "a")
    abstract Flow.Publisher<String> publisher();

    @ClusterLock(name = "a", key = "#id +")
    abstract void syntax(long id);

    @ClusterLock(name = "a", key = "'order-' + #di")
    abstract void misspelled(long id);

    @ClusterLock(name = "a", key = "#p1")
    abstract void position(long id);

    @ClusterLock(name = "a", key = "order.id")
    abstract void noHash(Object order);

    @ClusterLock(name = "order-#{#id}")
    abstract void dynamicName(long id);

    @ClusterLock(name = "a", waitFor = "soon")
    abstract void badWait();

    @ClusterLock(name = "a", waitFor = "-1s")
    abstract void negative();

    @ClusterLock(name = "a", key = "#id")
    abstract void keyed(long id);

    @ClusterLock(name = "a")
    abstract void named();

    @ClusterLock(name = "a", key = "#id", fences = "file")
    abstract void otherFences(long id);

    @ClusterLock(name = "a", key = "#id", lease = "30s")
    abstract void otherLease(long id);

    @ClusterLock(name = "a", key = "#id", wide = true)
    abstract void otherWidth(long id);
  }
}
