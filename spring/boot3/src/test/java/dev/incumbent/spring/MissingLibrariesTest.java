package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * An application on Redis or MongoDB has spring-tx, but not spring-jdbc. One on Kubernetes may have
 * neither.
 */
@Tag("spring")
@Timeout(240)
@Isolated("closing its class loader closes the JVM's cached jar files, which other tests read")
class MissingLibrariesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "spring-tx|spring-jdbc|spring-orm|hibernate-core|HikariCP|mybatis|mybatis-spring",
        "spring-jdbc|spring-orm|hibernate-core",
        "spring-orm",
        "hibernate-core",
        "mybatis|mybatis-spring"
      })
  void aLockAndALeaderOnlyMethodNeedNoneOf(String libraries) throws Exception {
    Pattern missing = Pattern.compile("(" + libraries + ")-\\d.*");
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      File file = new File(entry);
      if (!missing.matcher(file.getName()).matches()) {
        path.add(file.toURI().toURL());
      }
    }
    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Object application =
          loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      FutureTask<?> run = new FutureTask<>((Callable<?>) application);
      Thread thread = new Thread(run);
      thread.setContextClassLoader(loader);
      thread.start();
      assertThat(run.get()).isEqualTo(List.of("backup", "report", "backup"));
    }
  }

  /** Runs in the class loader that lacks the libraries. */
  public static class Application implements Callable<List<String>> {
    @Override
    public List<String> call() {
      List<String> held = new ArrayList<>();
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
          .withPropertyValues("incumbent.coordinator=mem:missing-libraries", "incumbent.ttl=1m")
          .withBean(Backups.class)
          .run(context -> {
            held.add(context.getBean(Backups.class).election());
            held.add(context.getBean(Backups.class).led());
            if (ClassUtils.isPresent("org.springframework.transaction.TransactionManager", null)) {
              // As in a caller with the propagation SUPPORTS.
              TransactionSynchronizationManager.initSynchronization();
              TransactionSynchronizationManager.bindResource("another", "resource");
            }
            held.add(context.getBean(Backups.class).election());
          });
      return held;
    }
  }

  static class Backups {
    @LeaderOnly("report")
    public String led() {
      return CurrentLeadership.find().orElseThrow().election().value();
    }

    @ClusterLock(name = "backup", waitFor = "1m")
    public String election() {
      return CurrentLeadership.find().orElseThrow().election().value();
    }
  }
}
