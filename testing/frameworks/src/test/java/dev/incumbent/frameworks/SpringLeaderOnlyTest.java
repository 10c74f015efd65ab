package dev.incumbent.frameworks;

import dev.incumbent.Incumbent;
import dev.incumbent.spring.LeaderOnly;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

final class SpringLeaderOnlyTest extends LeaderOnlyContract {
  @Override
  List<String> build() {
    return List.of(
        "-cp",
        System.getProperty("java.class.path"),
        Application.class.getName(),
        "--incumbent.coordinator=datasource",
        "--logging.level.dev.incumbent.spring.LeaderOnly=DEBUG",
        "--spring.datasource.url=${DATABASE_URL}",
        "--spring.main.keep-alive=true",
        "--spring.task.scheduling.pool.size=4");
  }

  @EnableAutoConfiguration
  @Import({Scheduling.class, Work.class})
  static class Application {
    public static void main(String[] arguments) {
      ContractWork.ready(
          SpringApplication.run(Application.class, arguments).getBean(Incumbent.class));
    }
  }

  @EnableScheduling
  @ConditionalOnProperty("schedules")
  static class Scheduling {}

  static class Work {
    @Scheduled(fixedRate = 1_000)
    @LeaderOnly("relay")
    void relay() {
      ContractWork.run("relay");
    }

    @Scheduled(fixedRate = 1_000)
    @LeaderOnly("relay")
    void sweep() {
      ContractWork.run("sweep");
    }

    @Scheduled(fixedRate = 3_600_000)
    @LeaderOnly("rare")
    void hourly() {
      ContractWork.run("hourly");
    }

    @Scheduled(cron = "${RARE_CRON}", zone = "UTC")
    @LeaderOnly("rare")
    void cron() {
      ContractWork.run("cron");
    }

    @EventListener(ApplicationReadyEvent.class)
    @LeaderOnly("rare")
    void startup() {
      ContractWork.run("startup");
    }
  }
}
