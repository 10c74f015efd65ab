package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceRulesTest {
  @Test
  void everySourceFileKeepsItsSize() {
    Map<String, String> sources =
        ProjectFiles.list().stream()
            .filter(file -> file.endsWith(".java") && !file.startsWith("rules/src/test/seeded/"))
            .collect(Collectors.toMap(file -> file, ProjectFiles::read, (a, _) -> a, TreeMap::new));
    assertThat(sources.keySet()).anyMatch(file -> file.startsWith("core/src/main/java/"));
    assertThat(SourceRules.faults(sources)).isEmpty();
  }

  @Test
  void detectsAMethodThatIsOneLineTooLong() {
    assertThat(faults("class A {\n void longer() {\n" + lines(49) + " }\n}\n"))
        .containsExactly("core/src/main/java/A.java:2 longer() lines: 51, allowed 50");
  }

  @Test
  void letsAMethodOfTheAllowedLengthPassWhateverItsHeadTakes() {
    assertThat(
            faults("class A {\n @Override\n void m(\n int a,\n int b) {\n" + lines(48) + " }\n}\n"))
        .isEmpty();
  }

  @Test
  void detectsAnInitializerThatIsOneLineTooLong() {
    assertThat(faults("class A {\n static {\n" + lines(49) + " }\n}\n"))
        .containsExactly("core/src/main/java/A.java:2 initializer lines: 51, allowed 50");
  }

  @Test
  void detectsATypeThatIsOneLineTooLongWithItsNestedTypes() {
    String nested = "record B() {\n" + lines(298) + "}\n";
    assertThat(faults("interface A {\n" + nested + lines(299) + "}\n"))
        .containsExactly("core/src/main/java/A.java:1 A lines: 601, allowed 600");
  }

  @Test
  void countsNoDocumentation() {
    String doc = "/**\n * Doc.\n */\n";
    assertThat(faults(doc + "class A {\n" + ("  " + doc + "  int a;\n").repeat(598) + "}\n"))
        .isEmpty();
    assertThat(faults(doc + "class A {\n" + "  /* why */\n  int a;\n".repeat(300) + "}\n"))
        .containsExactly("core/src/main/java/A.java:4 A lines: 602, allowed 600");
  }

  @Test
  void detectsALockOnlyInCore() {
    String source = "class A {\n void m() {\n  synchronized (this) {}\n }\n}\n";
    assertThat(faults(source))
        .containsExactly("core/src/main/java/A.java:3 locks: core decides without doing");
    assertThat(SourceRules.faults(Map.of("cluster/src/main/java/A.java", source))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"%d", "%1$d", "%05d", "%,d", "%.1f", "%S", "%tF"})
  void detectsAFormatThatDependsOnTheDefaultLocale(String format) {
    String literal = "\"LIMIT " + format + "\"";
    assertThat(faults("class A { String a = " + literal + ".formatted(1); }"))
        .singleElement()
        .asString()
        .contains("A.java:1 formats by the default locale");
    assertThat(faults("class A { String a = String.format(Locale.ROOT, " + literal + ", 1); }"))
        .isEmpty();
  }

  @Test
  void reportsASourceThatItCannotParse() {
    assertThat(faults("class A {")).singleElement().asString().startsWith("cannot be read: ");
  }

  private static List<String> faults(String source) {
    return SourceRules.faults(Map.of("core/src/main/java/A.java", source));
  }

  /** As many lines of what may stand in every body: nothing. */
  private static String lines(int count) {
    return ";\n".repeat(count);
  }
}
