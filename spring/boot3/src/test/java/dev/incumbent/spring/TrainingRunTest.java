package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.locks.Locks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** The training run for an AOT cache. It is a child process, because Spring halts the JVM. */
@Tag("spring")
@Timeout(240)
class TrainingRunTest {
  private static final String CREATED = "The last bean was created";
  private static final String JPA =
      "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "incumbent.coordinator=datasource",
        "incumbent.coordinator=postgresql://app@SERVER/elections incumbent.detect-crashes=true",
        "incumbent.coordinator=mem:training incumbent.fenced=false",
        "own=true"
      })
  void connectsToNothing(String properties) throws Exception {
    AtomicInteger connections = new AtomicInteger();
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread.ofPlatform().daemon().start(() -> count(server, connections));
      String address = "127.0.0.1:" + server.getLocalPort();
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Dspring.context.exit=onRefresh"));
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
      command.add("jdbc:postgresql://" + address + "/shop");
      command.addAll(List.of(properties.replace("SERVER", address).split(" ", -1)));
      Path log = directory.resolve("log");
      Process run =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        int code = run.waitFor();

        assertThat(code).as(Files.readString(log)).isZero();
        assertThat(connections).as(Files.readString(log)).hasValue(0);
        assertThat(log).content().contains(CREATED);
      } finally {
        run.destroyForcibly();
      }
    }
  }

  private static void count(ServerSocket server, AtomicInteger connections) {
    while (true) {
      try (var _ = server.accept()) {
        connections.incrementAndGet();
      } catch (IOException _) {
        return;
      }
    }
  }

  static class Main {
    public static void main(String[] arguments) {
      List<String> properties = new ArrayList<>(List.of(arguments).subList(1, arguments.length));
      properties.add("incumbent.shards.tenants.count=2");
      properties.add("spring.datasource.url=" + arguments[0]);
      properties.add("spring.autoconfigure.exclude=" + JPA);
      var _ =
          new SpringApplicationBuilder(Replica.Boot.class, Work.class)
              .web(WebApplicationType.NONE)
              .run(properties.stream().map(it -> "--" + it).toArray(String[]::new));
      throw new AssertionError("The context has started.");
    }
  }

  @EnableScheduling
  static class Work {
    @Scheduled(fixedDelay = 20)
    @LeaderOnly("outbox")
    public void relay() {}

    @Scheduled(fixedDelay = 20)
    @PerShard("tenants")
    public void sweep() {}

    @ClusterJob(name = "bill", cron = "* * * * * *")
    @Transactional
    public void bill() {}

    @ClusterLock(name = "customers", key = "#id")
    public void charge(long id) {}

    @ClusterLock(name = "orders", key = "#id", wide = true, lease = "45s")
    public void pay(long id) {}

    @ClusterLock(name = "import")
    public void load() {}

    @Bean
    static Locks invoices(ClusterLocks locks) {
      return locks.builder("invoices").build();
    }

    @Bean
    @ConditionalOnProperty("own")
    static Incumbent own() {
      return Incumbent.connect("mem:own");
    }

    /** Gives the starter's background threads the time to make a mistake. */
    @Bean
    static SmartInitializingSingleton last() {
      return () -> {
        LockSupport.parkNanos(1_000_000_000);
        System.out.println(CREATED);
      };
    }
  }
}
