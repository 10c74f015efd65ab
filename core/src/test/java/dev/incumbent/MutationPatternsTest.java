package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The text that each {@link SeededMutation} replaces still occurs exactly once. The mutation tests
 * are slow and rarely run, so this starts each of them, and stops it before it compiles anything.
 */
class MutationPatternsTest {
  private static final Path TESTS = Path.of("src", "test", "java");

  static List<Class<?>> mutationTests() throws IOException, ClassNotFoundException {
    List<Class<?>> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(TESTS)) {
      for (Path file : files.filter(it -> it.toString().endsWith("MutationsTest.java")).toList()) {
        if (Files.readString(file).contains("SeededMutation")) {
          String name = TESTS.relativize(file).toString().replace(".java", "");
          found.add(Class.forName(name.replaceAll("[/\\\\]", ".")));
        }
      }
    }
    return found;
  }

  @AfterEach
  void letMutationsRunAgain() {
    SeededMutation.ONLY_MATCHES.remove();
  }

  @ParameterizedTest
  @MethodSource("mutationTests")
  void everyPatternMatches(Class<?> tests) throws ReflectiveOperationException {
    SeededMutation.ONLY_MATCHES.set(true);
    Constructor<?> constructor = tests.getDeclaredConstructor();
    constructor.setAccessible(true);
    int started = 0;
    for (Method method : tests.getDeclaredMethods()) {
      method.setAccessible(true);
      for (Object[] arguments : invocationsOf(method)) {
        assertThatThrownBy(() -> method.invoke(constructor.newInstance(), arguments))
            .cause()
            .isInstanceOf(SeededMutation.Matched.class);
        started++;
      }
    }
    assertThat(started).isPositive();
  }

  private static List<Object[]> invocationsOf(Method test) throws ReflectiveOperationException {
    List<Object[]> invocations = new ArrayList<>();
    if (test.isAnnotationPresent(Test.class)) {
      invocations.add(new Object[0]);
    } else if (test.isAnnotationPresent(CsvSource.class)) {
      CsvSource rows = test.getAnnotation(CsvSource.class);
      for (String row : rows.value()) {
        invocations.add(row.split(Pattern.quote(String.valueOf(rows.delimiter())), -1));
      }
    } else if (test.isAnnotationPresent(ParameterizedTest.class)) {
      for (String name : test.getAnnotation(MethodSource.class).value()) {
        Method source = test.getDeclaringClass().getDeclaredMethod(name);
        source.setAccessible(true);
        ((Stream<?>) source.invoke(null)).forEach(it -> invocations.add(((Arguments) it).get()));
      }
    }
    return invocations;
  }
}
