package shop;

import dev.incumbent.Incumbent;
import dev.incumbent.frameworks.ContractWork;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.scheduler.Scheduled;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;

@ApplicationScoped
class Work {
  @Scheduled(every = "1s")
  @LeaderOnly("relay")
  void relay() {
    ContractWork.run("relay");
  }

  @Scheduled(every = "1s")
  @LeaderOnly("relay")
  void sweep() {
    ContractWork.run("sweep");
  }

  @Scheduled(every = "1h")
  @LeaderOnly("rare")
  void hourly() {
    ContractWork.run("hourly");
  }

  @Scheduled(cron = "${RARE_CRON}", timeZone = "UTC")
  @LeaderOnly("rare")
  void cron() {
    ContractWork.run("cron");
  }

  @LeaderOnly("rare")
  void startup(@Observes StartupEvent event) {
    ContractWork.run("startup");
  }

  void ready(@Observes @Priority(Integer.MAX_VALUE) StartupEvent event, Incumbent incumbent) {
    ContractWork.ready(incumbent);
  }
}
