package dev.incumbent.rules;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static dev.incumbent.rules.Classes.haveNo;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.incumbent.rules.Layout.Module;
import java.lang.module.ModuleFinder;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/** Who may depend on whom. */
final class ArrowRules {
  /** What each module may use of ours, besides itself. */
  static final Map<Module, Set<Module>> ALLOWED = allowed();

  /**
   * The parts of the command line that start, or reach, the real thing. Every other command goes
   * through the API's ports, so that it works with each coordinator alike.
   */
  static final List<String> CLI_HOSTS = List.of("cli.server", "cli.dev", "cli.fence", "cli.http");

  /**
   * Files of the JDBC fence that belong to another, and call it back. Most are proxies, because
   * each JDBC object leads back to the one that created it.
   */
  private static final Map<String, String> FENCE_PARTS =
      Map.of(
          "BoundDataSource", "FencedDataSource",
          "StatementCalls", "FencedConnection",
          "TaskStatement", "FencedConnection",
          "PostgresObjects", "FencedConnection",
          "TransactionTasks", "ConnectionTransaction",
          "DialectSource", "SqlDialect");

  private static final Set<String> JAVA_BASE =
      ModuleFinder.ofSystem().find("java.base").orElseThrow().descriptor().packages();

  private ArrowRules() {}

  private static Map<Module, Set<Module>> allowed() {
    Map<Module, Set<Module>> arrows = new EnumMap<>(Module.class);
    arrows.put(Module.API, EnumSet.of(Module.THREADS));
    arrows.put(Module.CORE, EnumSet.of(Module.API));
    arrows.put(Module.CLIENT, EnumSet.of(Module.API, Module.CORE));
    arrows.put(Module.CLUSTER, EnumSet.of(Module.API, Module.CORE, Module.CLIENT));
    arrows.put(Module.COORDINATORS, EnumSet.of(Module.API, Module.CORE, Module.CLIENT));
    arrows.put(
        Module.RECIPES, EnumSet.of(Module.API, Module.CORE, Module.CLIENT, Module.COORDINATORS));
    arrows.put(Module.MICROMETER, EnumSet.of(Module.API, Module.RECIPES));
    arrows.put(
        Module.SPRING,
        EnumSet.of(Module.API, Module.FENCES, Module.RECIPES, Module.MICROMETER, Module.SHARDS));
    arrows.put(
        Module.QUARKUS,
        EnumSet.of(Module.API, Module.FENCES, Module.RECIPES, Module.MICROMETER, Module.JOBS));
    arrows.put(Module.SHARDS, EnumSet.of(Module.API, Module.CLIENT, Module.RECIPES));
    arrows.put(Module.LOCKS, EnumSet.of(Module.API, Module.RECIPES));
    arrows.put(Module.TEST, EnumSet.of(Module.API, Module.CLIENT, Module.KITS, Module.RECIPES));
    arrows.put(
        Module.JOBS, EnumSet.of(Module.API, Module.COORDINATORS, Module.FENCES, Module.RECIPES));
    arrows.put(Module.FENCES, EnumSet.of(Module.API, Module.COORDINATORS));
    arrows.put(Module.PERIODIC, EnumSet.of(Module.API));
    arrows.put(Module.THREADS, EnumSet.noneOf(Module.class));
    arrows.put(Module.HIBERNATE, EnumSet.of(Module.API));
    List.of(Module.SPRING, Module.QUARKUS).forEach(user -> arrows.get(user).add(Module.HIBERNATE));
    addTools(arrows);
    List.of(Module.MICROMETER, Module.SPRING, Module.QUARKUS, Module.EXAMPLES)
        .forEach(user -> arrows.get(user).add(Module.LOCKS));
    arrows.forEach((user, used) -> {
      if (user != Module.CORE && used.contains(Module.API)) {
        used.add(Module.THREADS);
      }
    });
    List.of(Module.RECIPES, Module.JOBS, Module.SHARDS, Module.SPRING, Module.QUARKUS, Module.CLI)
        .forEach(user -> arrows.get(user).add(Module.PERIODIC));
    return arrows;
  }

  /** The command line, the lab, the kits and the examples. */
  private static void addTools(Map<Module, Set<Module>> arrows) {
    arrows.put(Module.HISTORY, EnumSet.noneOf(Module.class));
    arrows.put(Module.KITS, EnumSet.of(Module.API));
    arrows.put(Module.SIMULATION, EnumSet.of(Module.API, Module.CORE));
    arrows.put(Module.HOSTS, EnumSet.noneOf(Module.class));
    arrows.put(Module.CERTS, EnumSet.of(Module.CLIENT));
    arrows.put(Module.GAMEDAY, EnumSet.of(Module.API, Module.HOSTS));
    arrows.put(Module.OUTPUT, EnumSet.of(Module.API, Module.PERIODIC));
    for (Module tool : List.of(Module.AGENT, Module.MONITOR)) {
      arrows.put(
          tool, EnumSet.of(Module.API, Module.CLIENT, Module.PERIODIC, Module.JOBS, Module.OUTPUT));
    }
    arrows.put(Module.SERVERS, EnumSet.noneOf(Module.class));
    arrows.put(Module.HARNESS, EnumSet.of(Module.API, Module.FENCES));
    arrows.put(
        Module.FAULTS,
        EnumSet.of(
            Module.API,
            Module.HISTORY,
            Module.FENCES,
            Module.HOSTS,
            Module.HARNESS,
            Module.SERVERS));
    arrows.put(
        Module.CLI,
        EnumSet.of(
            Module.API,
            Module.CORE,
            Module.CLIENT,
            Module.CLUSTER,
            Module.FENCES,
            Module.HOSTS,
            Module.RECIPES,
            Module.CERTS,
            Module.GAMEDAY,
            Module.OUTPUT,
            Module.AGENT,
            Module.MONITOR));
    allowUnshipped(arrows);
  }

  private static void allowUnshipped(Map<Module, Set<Module>> arrows) {
    arrows.put(
        Module.LAB, EnumSet.complementOf(EnumSet.of(Module.EXAMPLES, Module.PEERS, Module.BREAKS)));
    arrows.put(Module.PEERS, EnumSet.of(Module.HARNESS));
    arrows.put(Module.BREAKS, EnumSet.complementOf(EnumSet.of(Module.EXAMPLES, Module.PEERS)));
    arrows.put(
        Module.EXAMPLES,
        EnumSet.of(
            Module.API,
            Module.CLIENT,
            Module.CLUSTER,
            Module.FENCES,
            Module.SHARDS,
            Module.RECIPES,
            Module.SPRING));
    List.of(Module.SPRING, Module.CLI, Module.EXAMPLES)
        .forEach(user -> arrows.get(user).add(Module.JOBS));
  }

  static ArchRule dependsOnlyOnItsOwn(Layout layout, Module module) {
    Set<Module> allowed = EnumSet.copyOf(ALLOWED.getOrDefault(module, Set.of()));
    allowed.add(module);
    return classes()
        .that(layout.in(module))
        .should(
            haveNo(
                "dependency outside " + allowed,
                type ->
                    ours(layout, type)
                        .filter(dependency -> !allowed.contains(targetModule(layout, dependency)))
                        .map(Dependency::getDescription)));
  }

  static ArchRule apiAndCoreNeedOnlyJavaBase(Layout layout) {
    return classes()
        .that(layout.in(EnumSet.of(Module.API, Module.CORE, Module.THREADS)))
        .should(
            haveNo(
                "dependency outside java.base",
                type ->
                    type.getDirectDependenciesFromSelf().stream()
                        .filter(dependency -> !isBasic(layout, target(dependency)))
                        .map(Dependency::getDescription)));
  }

  static ArchRule commandsUsePorts(Layout layout) {
    DescribedPredicate<JavaClass> ordinary =
        DescribedPredicate.describe(
            "are not in " + CLI_HOSTS,
            type -> CLI_HOSTS.stream().noneMatch(host -> layout.isBelow(type, host)));
    Set<Module> hosted = EnumSet.of(Module.CLUSTER, Module.COORDINATORS, Module.FENCES);
    return classes()
        .that(layout.in(Module.CLI).and(ordinary))
        .should(
            haveNo(
                "dependency on " + hosted,
                type ->
                    ours(layout, type)
                        .filter(dependency -> hosted.contains(targetModule(layout, dependency)))
                        .map(Dependency::getDescription)));
  }

  static ArchRule corePackagesRunInNoCircle(Layout layout) {
    return slices().matching(layout.base() + ".core.(*)..").should().beFreeOfCycles();
  }

  /** No cycle among a package below the base and all packages below it. */
  static ArchRule packagesHaveNoCycle(Layout layout, String name) {
    SliceAssignment byPackage =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            return layout.isBelow(type, name)
                ? SliceIdentifier.of(type.getPackageName())
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return "the packages of " + name;
          }
        };
    return slices().assignedFrom(byPackage).should().beFreeOfCycles();
  }

  /** No cycle among the source files of the given packages of {@code core}. */
  static ArchRule filesRunInNoCircle(Layout layout, String... corePackages) {
    Set<String> packages =
        Stream.of(corePackages)
            .map(it -> layout.base() + ".core." + it)
            .collect(Collectors.toSet());
    return filesHaveNoCycle(packages.toString(), type -> packages.contains(type.getPackageName()));
  }

  /**
   * No cycle among the source files of the lab. This leaves out the simulation, whose nodes,
   * clients and workloads call each other.
   */
  static ArchRule labFilesHaveNoCycle(Layout layout) {
    return filesHaveNoCycle(
        "the lab",
        type ->
            (layout.isBelow(type, "lab") || layout.isBelow(type, "history"))
                && layout.moduleOf(type) != Module.SIMULATION);
  }

  /** No cycle among the source files of a package below the base, and of all packages below it. */
  static ArchRule filesHaveNoCycle(Layout layout, String name) {
    return filesHaveNoCycle(name, type -> layout.isBelow(type, name));
  }

  /** No cycle among the source files of the JDBC fence, except within {@link #FENCE_PARTS}. */
  static ArchRule jdbcFenceFilesHaveNoCycle(Layout layout) {
    return filesHaveNoCycle(
        "the JDBC fence", type -> layout.isBelow(type, "fence.jdbc"), FENCE_PARTS);
  }

  private static ArchRule filesHaveNoCycle(String name, Predicate<JavaClass> covered) {
    return filesHaveNoCycle(name, covered, Map.of());
  }

  /**
   * @param parts the files that count as part of another, by their simple names
   */
  private static ArchRule filesHaveNoCycle(
      String name, Predicate<JavaClass> covered, Map<String, String> parts) {
    SliceAssignment byFile =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            String file = type.getName().replaceFirst("\\$.*", "");
            String simple = file.substring(file.lastIndexOf('.') + 1);
            return covered.test(type)
                ? SliceIdentifier.of(parts.isEmpty() ? file : parts.getOrDefault(simple, simple))
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return "the files of " + name;
          }
        };
    return slices().assignedFrom(byFile).should().beFreeOfCycles();
  }

  static ArchRule noFenceSeesAnother(Layout layout) {
    return slices().matching(layout.base() + ".fence.(*)..").should().notDependOnEachOther();
  }

  /** A fence may share the connection code of the coordinator on the same kind of store. */
  static ArchRule fencesUseOnlyTheirStoresCoordinator(Layout layout) {
    return classes()
        .that(layout.in(Module.FENCES))
        .should(
            haveNo(
                "dependency on another store's coordinator",
                type ->
                    ours(layout, type)
                        .filter(it -> targetModule(layout, it) == Module.COORDINATORS)
                        .filter(it -> !store(layout, target(it)).equals(store(layout, type)))
                        .map(Dependency::getDescription)));
  }

  /** The package below {@code fence} or {@code coordinators}. */
  private static String store(Layout layout, JavaClass type) {
    return type.getPackageName().substring(layout.base().length()).split("\\.", -1)[2];
  }

  static ArchRule noCoordinatorSeesAnother(Layout layout) {
    return slices().matching(layout.base() + ".coordinators.(*)..").should().notDependOnEachOther();
  }

  private static Stream<Dependency> ours(Layout layout, JavaClass type) {
    return type.getDirectDependenciesFromSelf().stream()
        .filter(dependency -> layout.owns(target(dependency)));
  }

  private static boolean isBasic(Layout layout, JavaClass target) {
    return target.isPrimitive()
        || layout.owns(target)
        || JAVA_BASE.contains(target.getPackageName())
        || target.getPackageName().equals("org.jspecify.annotations")
        || target.isEquivalentTo(ApiStatus.Internal.class);
  }

  private static Module targetModule(Layout layout, Dependency dependency) {
    return layout.moduleOf(target(dependency));
  }

  private static JavaClass target(Dependency dependency) {
    return dependency.getTargetClass().getBaseComponentType();
  }
}
