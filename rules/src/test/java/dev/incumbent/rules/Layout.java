package dev.incumbent.rules;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Arrays;
import java.util.Set;

/**
 * Which module a class belongs to, told by its package below {@code base}.
 *
 * <p>The rules take a layout instead of naming the project's packages, so that they run unchanged
 * over a seeded tree with another base.
 */
record Layout(String base) {
  static final Layout PROJECT = new Layout("dev.incumbent");

  /**
   * One module, or one family of modules by technology, and the package below the base that it
   * owns.
   */
  enum Module {
    API(""),
    CORE("core"),
    /** In the jar of the API, but not for it or for the core, which start no thread. */
    THREADS("threads"),
    CLIENT("client"),
    CLUSTER("cluster"),
    COORDINATORS("coordinators"),
    /** What applications begin with: the base package alone. */
    RECIPES(""),
    /** The schedules and records of the jobs that need no table, and the errors of services. */
    PERIODIC("periodic"),
    JOBS("jobs"),
    /** What applications test themselves with. */
    TEST("test"),
    SHARDS("shards"),
    LOCKS("locks"),
    MICROMETER("micrometer"),
    HIBERNATE("hibernate"),
    SPRING("spring"),
    QUARKUS("quarkus"),
    FENCES("fence"),
    HISTORY("history"),
    KITS("kit"),
    HOSTS("hosts"),
    CERTS("certs"),
    GAMEDAY("gameday"),
    /** What the command line, the agent and monitoring all write. */
    OUTPUT("output"),
    AGENT("agent"),
    MONITOR("monitor"),
    CLI("cli"),
    SIMULATION("lab.simulation"),
    /** What the laboratory's processes have in common; the peers' too. */
    HARNESS("lab.harness"),
    /** Server commands that the lab shares with the tests. */
    SERVERS("lab.servers"),
    FAULTS("lab.faults"),
    PEERS("lab.peers"),
    /** The laboratory's commands: what is below {@code lab} and belongs to none of those above. */
    LAB("lab"),
    /**
     * Code that is broken on purpose, under a name of its own. The project has none: the classes of
     * {@code testing/breaks} are twins of real ones and bear their names.
     */
    BREAKS("breaks"),
    EXAMPLES("examples");

    private final String packageName;

    Module(String packageName) {
      this.packageName = packageName;
    }
  }

  boolean owns(JavaClass type) {
    return isIn(type, base);
  }

  /** The API owns every package that no other module claims. */
  Module moduleOf(JavaClass type) {
    if (type.getPackageName().equals(base) || isBelow(type, "internal.leader")) {
      return Module.RECIPES;
    }
    if (isBelow(type, "internal")) {
      return Module.PERIODIC;
    }
    return Arrays.stream(Module.values())
        .filter(module -> !module.packageName.isEmpty())
        .filter(module -> isIn(type, base + "." + module.packageName))
        .findFirst()
        .orElse(Module.API);
  }

  DescribedPredicate<JavaClass> in(Module module) {
    return DescribedPredicate.describe(
        "belong to " + module, type -> owns(type) && moduleOf(type) == module);
  }

  DescribedPredicate<JavaClass> in(Set<Module> modules) {
    return DescribedPredicate.describe(
        "belong to " + modules, type -> owns(type) && modules.contains(moduleOf(type)));
  }

  /** Whether the class is in the package below the base or in one below that. */
  boolean isBelow(JavaClass type, String packageName) {
    return isIn(type, base + "." + packageName);
  }

  private static boolean isIn(JavaClass type, String packageName) {
    String actual = type.getPackageName();
    return actual.equals(packageName) || actual.startsWith(packageName + ".");
  }
}
