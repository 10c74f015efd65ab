package dev.incumbent.lab.simulation.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the {@code if} conditions of {@code session}, {@code records} and {@code machine} that
 * hold in no seed of any simulation, and writes them to {@code target/conditions.txt}. No
 * simulation can detect a defect in the code that they guard, so {@link #LIST} must name a unit
 * test in which each one holds.
 *
 * <p>{@code -Dconditions.write=true} runs all of {@code core}'s unit tests, and writes that list
 * again. It includes the conditions that hold in only a few seeds, so that it stays complete when a
 * change to a simulation alters what each seed generates.
 */
@Tag("long")
class ConditionsTest {
  private static final Path LIST = Path.of("src/test/resources/unsimulated-conditions.txt");
  private static final Path REPORT = Path.of("target", "conditions.txt");
  private static final Path UNIT_TESTS = InstrumentedCore.CORE.resolve("target/test-classes");
  private static final int RARE_SEEDS = 5;

  private static final String HEADER =
      """
      # The conditions that the simulations rarely or never make true, each with a unit test of core that does.
      # ConditionsTest checks this list, and writes it with -Dconditions.write=true.
      """;

  /** In place of a test's name. The reason follows, and is kept when the list is written again. */
  private static final String NO_TEST = "no test: ";

  @TempDir private Path classes;

  @Test
  @Timeout(1_800)
  @SuppressWarnings("unchecked")
  void everyConditionHoldsInASimulationOrInItsUnitTest() throws Exception {
    List<String> conditions = InstrumentedCore.compile(classes);
    try (URLClassLoader loader = loader()) {
      var simulations = (Supplier<Map<String, List<BitSet>>>) create(loader, Simulations.class);
      var unitTests = (Function<List<String>, Map<String, BitSet>>) create(loader, UnitTests.class);
      Map<String, Integer> seeds = countSeeds(conditions, simulations.get());
      if (Boolean.getBoolean("conditions.write")) {
        writeList(conditions, seeds, unitTests.apply(allTestClasses()));
      }

      Map<String, String> listed = readList();
      assertThat(listed.keySet())
          .as("the list; run with -Dconditions.write=true, and add the missing tests")
          .containsAll(conditions.stream().filter(it -> seeds.get(it) == 0).toList())
          .isSubsetOf(conditions);
      listed.values().removeIf(it -> it.startsWith(NO_TEST));
      Map<String, BitSet> held =
          unitTests.apply(
              listed.values().stream().map(it -> it.split("#", 2)[0]).distinct().toList());
      assertThat(listed)
          .allSatisfy((condition, test) ->
              assertThat(held.getOrDefault(test, new BitSet()).get(conditions.indexOf(condition)))
                  .as("%s passes, and makes %s true", test, condition)
                  .isTrue());
    }
  }

  private URLClassLoader loader() throws IOException {
    List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL(), UNIT_TESTS.toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private static Object create(ClassLoader loader, Class<?> type)
      throws ReflectiveOperationException {
    return loader.loadClass(type.getName()).getConstructor().newInstance();
  }

  /** Returns the number of seeds in which each condition holds, and writes the report. */
  private static Map<String, Integer> countSeeds(
      List<String> conditions, Map<String, List<BitSet>> bySimulation) throws IOException {
    Map<String, Integer> seeds = new TreeMap<>();
    conditions.forEach(it -> seeds.put(it, 0));
    List<String> report = new ArrayList<>(List.of(conditions.size() + " conditions"));
    bySimulation.forEach((name, runs) -> {
      runs.forEach(
          run -> run.stream().forEach(it -> seeds.merge(conditions.get(it), 1, Integer::sum)));
      long never = seeds.values().stream().filter(it -> it == 0).count();
      report.add("%d have not held after %d %s seeds".formatted(never, runs.size(), name));
    });
    report.add("");
    seeds.keySet().stream().filter(it -> seeds.get(it) == 0).forEach(report::add);
    Files.write(REPORT, report);
    return seeds;
  }

  private static List<String> allTestClasses() throws IOException {
    Path root = UNIT_TESTS.resolve(UnitTests.PACKAGE.replace('.', '/'));
    try (Stream<Path> paths = Files.walk(root)) {
      return paths
          .map(it -> root.relativize(it).toString().replace(File.separatorChar, '.'))
          .filter(it -> it.endsWith("Test.class"))
          .map(it -> it.replace(".class", ""))
          .sorted()
          .toList();
    }
  }

  private static void writeList(
      List<String> conditions, Map<String, Integer> seeds, Map<String, BitSet> held)
      throws IOException {
    Map<String, String> before = readList();
    StringBuilder text = new StringBuilder(HEADER);
    seeds.forEach((condition, count) ->
        narrowestTest(held, conditions.indexOf(condition))
            .or(() ->
                Optional.ofNullable(before.get(condition)).filter(it -> it.startsWith(NO_TEST)))
            .filter(_ -> count < RARE_SEEDS)
            .ifPresent(it -> text.append(condition).append("\n    ").append(it).append('\n')));
    Files.writeString(LIST, text);
  }

  /** The test in which the fewest other conditions hold is the likeliest to be about this one. */
  private static Optional<String> narrowestTest(Map<String, BitSet> held, int condition) {
    return held.entrySet().stream()
        .filter(it -> it.getValue().get(condition))
        .min(Comparator.comparingInt(it -> it.getValue().cardinality()))
        .map(Map.Entry::getKey);
  }

  /** Each condition is followed by an indented line with its test. */
  private static Map<String, String> readList() throws IOException {
    List<String> lines =
        Files.readAllLines(LIST).stream().filter(it -> !it.startsWith("#")).toList();
    Map<String, String> listed = new TreeMap<>();
    for (int i = 0; i < lines.size(); i += 2) {
      listed.put(lines.get(i), lines.get(i + 1).strip());
    }
    return listed;
  }
}
