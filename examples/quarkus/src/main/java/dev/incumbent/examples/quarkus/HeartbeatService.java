package dev.incumbent.examples.quarkus;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.transaction.Transactional;

/** A scheduled method that runs in one replica at a time. */
@ApplicationScoped
class HeartbeatService {
  @Scheduled(every = "1s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
  @LeaderOnly("heartbeat")
  @Transactional
  void beat() {
    Heartbeat heartbeat = new Heartbeat();
    heartbeat.token = CurrentLeadership.find().orElseThrow().token().value();
    heartbeat.persist();
  }
}
