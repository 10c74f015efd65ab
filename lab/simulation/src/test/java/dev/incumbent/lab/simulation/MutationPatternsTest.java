package dev.incumbent.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * The text that each {@link SourceMutation} replaces still occurs exactly once. The mutation tests
 * are slow and rarely run, so this starts each of them, and stops it before it compiles anything.
 */
class MutationPatternsTest {
  private static final Path TESTS = Path.of("src", "test", "java");

  @TestFactory
  List<DynamicTest> everyPatternMatches() throws Exception {
    List<DynamicTest> tests = new ArrayList<>();
    for (Path file : mutationTests()) {
      String name = TESTS.relativize(file).toString().replace(".java", "");
      for (Method method : Class.forName(name.replaceAll("[/\\\\]", ".")).getDeclaredMethods()) {
        if (method.isAnnotationPresent(Test.class)) {
          tests.add(dynamicTest(method.getName(), () -> assertMatches(method)));
        }
      }
    }
    assertThat(tests).isNotEmpty();
    return tests;
  }

  private static List<Path> mutationTests() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(TESTS)) {
      for (Path file : files.filter(it -> it.toString().endsWith("MutationsTest.java")).toList()) {
        if (Files.readString(file).contains("new SourceMutation(")) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static void assertMatches(Method test) throws ReflectiveOperationException {
    Constructor<?> constructor = test.getDeclaringClass().getDeclaredConstructor();
    constructor.setAccessible(true);
    test.setAccessible(true);
    SourceMutation.ONLY_MATCHES.set(true);
    try {
      assertThatThrownBy(() -> test.invoke(constructor.newInstance()))
          .cause()
          .isInstanceOf(SourceMutation.Matched.class);
    } finally {
      SourceMutation.ONLY_MATCHES.remove();
    }
  }
}
