package dev.incumbent.rules;

import static dev.incumbent.rules.Classes.offenders;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.incumbent.rules.Layout.Module;
import java.util.EnumSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArrowRulesTest {
  private static final Layout SEEDED = new Layout("seeded.arrows");
  private static final JavaClasses SEEDS = Classes.seeded(SEEDED);

  @Test
  void seesTheRealClassesAndNotTheirBrokenTwins() {
    assertThat(Classes.PROJECT.get("dev.incumbent.core.machine.GrantNumbers").getSource())
        .hasValueSatisfying(source ->
            assertThat(source.getUri().toString())
                .containsPattern("/core/target/|/incumbent-core/"));
  }

  @Test
  void seesClassesOfEveryModule() {
    assertThat(
            Classes.PROJECT.stream()
                .map(Layout.PROJECT::moduleOf)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Module.class))))
        .isEqualTo(EnumSet.complementOf(EnumSet.of(Module.BREAKS)));
  }

  @ParameterizedTest
  @EnumSource(value = Module.class, names = "BREAKS", mode = EnumSource.Mode.EXCLUDE)
  void everyModuleDependsOnlyOnItsOwn(Module module) {
    ArrowRules.dependsOnlyOnItsOwn(Layout.PROJECT, module).check(Classes.PROJECT);
  }

  @Test
  void apiAndCoreNeedOnlyJavaBase() {
    ArrowRules.apiAndCoreNeedOnlyJavaBase(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void corePackagesRunInNoCircle() {
    ArrowRules.corePackagesRunInNoCircle(Layout.PROJECT).check(Classes.PROJECT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"agent", "monitor", "gameday"})
  void thePackagesOfAnAppHaveNoCycle(String name) {
    ArrowRules.packagesHaveNoCycle(Layout.PROJECT, name).check(Classes.PROJECT);
  }

  /** A feature and its parent may use each other. */
  @Test
  void theFeaturesOfTheStarterHaveNoCycle() {
    ArrowRules.packagesHaveNoCycle(Layout.PROJECT, "spring.internal").check(Classes.PROJECT);
  }

  @Test
  void theLayersOfTheStoreProtocolHaveNoCycle() {
    ArrowRules.packagesHaveNoCycle(Layout.PROJECT, "core.records").check(Classes.PROJECT);
  }

  @Test
  void detectsACycleBetweenAPackageAndOneBelowIt() {
    assertThat(
            ArrowRules.packagesHaveNoCycle(SEEDED, "agent")
                .evaluate(SEEDS)
                .getFailureReport()
                .getDetails())
        .anySatisfy(line -> assertThat(line).contains("ServerUsesAgent"));
  }

  @Test
  void theFilesOfTheClientAndNodeProtocolsRunInNoCircle() {
    ArrowRules.filesRunInNoCircle(Layout.PROJECT, "session", "node").check(Classes.PROJECT);
  }

  @Test
  void detectsFilesThatRunInACircle() {
    assertThat(
            ArrowRules.filesRunInNoCircle(SEEDED, "session", "machine")
                .evaluate(SEEDS)
                .hasViolation())
        .isTrue();
  }

  @Test
  void theFilesOfTheLabHaveNoCycle() {
    ArrowRules.labFilesHaveNoCycle(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void detectsACycleBetweenFilesOfTheLab() {
    assertThat(
            ArrowRules.labFilesHaveNoCycle(SEEDED).evaluate(SEEDS).getFailureReport().getDetails())
        .singleElement()
        .asString()
        .contains("BenchmarkUsesReport", "ReportUsesBenchmark");
  }

  @Test
  void theFilesAndFeaturesOfJobsHaveNoCycle() {
    ArrowRules.filesHaveNoCycle(Layout.PROJECT, "jobs").check(Classes.PROJECT);
    ArrowRules.packagesHaveNoCycle(Layout.PROJECT, "jobs.internal").check(Classes.PROJECT);
  }

  @Test
  void detectsACycleThroughALoggerThatIsNamedAfterAClass() {
    assertThat(
            ArrowRules.filesHaveNoCycle(SEEDED, "jobs")
                .evaluate(SEEDS)
                .getFailureReport()
                .getDetails())
        .singleElement()
        .asString()
        .contains("FacadeUsesRunner", "RunnerLogsAsFacade");
  }

  @Test
  void theFilesOfTheJdbcFenceHaveNoCycle() {
    ArrowRules.jdbcFenceFilesHaveNoCycle(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void detectsACycleThroughAPartOfTheJdbcFence() {
    var result = ArrowRules.jdbcFenceFilesHaveNoCycle(SEEDED).evaluate(SEEDS);
    assertThat(result.getFailureReport().getDetails())
        .singleElement()
        .asString()
        .contains("FencedConnection", "SessionUsesStatement");
  }

  @Test
  void commandsUsePorts() {
    ArrowRules.commandsUsePorts(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void noFenceSeesAnother() {
    ArrowRules.noFenceSeesAnother(Layout.PROJECT).check(Classes.PROJECT);
  }

  @Test
  void fencesUseOnlyTheirStoresCoordinator() {
    ArrowRules.fencesUseOnlyTheirStoresCoordinator(Layout.PROJECT).check(Classes.PROJECT);
    assertThat(offenders(ArrowRules.fencesUseOnlyTheirStoresCoordinator(SEEDED), SEEDS))
        .containsExactly("FenceUsesOtherCoordinator");
  }

  @Test
  void noCoordinatorSeesAnother() {
    ArrowRules.noCoordinatorSeesAnother(Layout.PROJECT).check(Classes.PROJECT);
  }

  @ParameterizedTest
  @CsvSource({
    "API, ApiUsesCluster",
    "CORE, CoreUsesCluster",
    "CLIENT, ClientUsesCluster",
    "CLUSTER, ClusterUsesCli",
    "COORDINATORS, CoordinatorUsesCluster",
    "RECIPES, RecipeUsesCluster",
    "JOBS, JobsUseCluster",
    "TEST, TestUsesCluster",
    "MICROMETER, MetersUseCluster",
    "SPRING, SpringUsesCluster",
    "FENCES, FenceUsesCluster",
    "HISTORY, HistoryUsesCluster",
    "FAULTS, FaultsUseCluster",
    "HARNESS, HarnessUsesCluster",
    "SERVERS, ServersUseCluster",
    "KITS, KitUsesFence",
    "CLI, CliUsesBreaks",
    "BREAKS, BreaksUsesExamples",
    "HOSTS, HostsUseApi",
    "GAMEDAY, GameDayUsesCli",
    "OUTPUT, OutputUsesCli",
    "AGENT, AgentUsesMonitor",
    "MONITOR, MonitorUsesCli",
    "LAB, LabUsesExamples",
    "PEERS, PeersUseApi",
    "EXAMPLES, ExampleUsesCli",
  })
  void detectsADependencyInTheWrongDirection(Module module, String culprit) {
    assertThat(offenders(ArrowRules.dependsOnlyOnItsOwn(SEEDED, module), SEEDS))
        .containsExactly(culprit);
  }

  @Test
  void detectsAnApiThatNeedsMoreThanJavaBase() {
    assertThat(offenders(ArrowRules.apiAndCoreNeedOnlyJavaBase(SEEDED), SEEDS))
        .containsExactly("ApiUsesSql");
  }

  @Test
  void detectsAPackageCycleInCore() {
    assertThat(
            ArrowRules.corePackagesRunInNoCircle(SEEDED)
                .evaluate(SEEDS)
                .getFailureReport()
                .getDetails())
        .anySatisfy(line -> assertThat(line).contains("MachineUsesSession"));
  }

  @Test
  void detectsACommandThatBypassesThePortsButAllowsTheServer() {
    assertThat(offenders(ArrowRules.commandsUsePorts(SEEDED), SEEDS))
        .containsExactly("StatusUsesCluster");
  }

  @Test
  void detectsAFenceThatDependsOnAnother() {
    assertThat(
            ArrowRules.noFenceSeesAnother(SEEDED).evaluate(SEEDS).getFailureReport().getDetails())
        .anySatisfy(line -> assertThat(line).contains("FenceUsesOtherFence"));
  }

  @Test
  void detectsACoordinatorThatDependsOnAnother() {
    assertThat(
            ArrowRules.noCoordinatorSeesAnother(SEEDED)
                .evaluate(SEEDS)
                .getFailureReport()
                .getDetails())
        .anySatisfy(line -> assertThat(line).contains("CoordinatorUsesOtherCoordinator"));
  }
}
