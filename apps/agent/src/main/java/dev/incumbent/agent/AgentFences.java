package dev.incumbent.agent;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.Jobs;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The fences that applications can ask for by name. Thread-safe. */
public interface AgentFences {
  /** Checks the names of a campaign's fences now, and opens them later. */
  Supplier<Opened> opener(List<String> names, ElectionName election);

  /** Returns the name of the fence whose database holds a job. */
  String jobDatabase(Optional<String> named, boolean transactional);

  /** Opens the jobs in that fence's database, without connecting. */
  Database openJobs(String name, Coordinator coordinator);

  /**
   * Whether {@link Opened#requireUsable} failed only because a store is unavailable, or refuses a
   * login that has worked before.
   */
  boolean isOutage(Exception e);

  /** The fences of one campaign, in the order of their names. */
  interface Opened {
    Fence opened(int index);

    void applyTo(CampaignConfig.Builder campaign);

    void requireUsable() throws Exception;

    void close();
  }

  /**
   * Jobs, the fence that their leaders claim, and what removes its secrets from a message.
   *
   * @param isExhaustedBy asks the database whether it is out of connections, and whether that many
   *     runs are a notable part of them
   */
  record Database(
      Jobs jobs, Fence fence, UnaryOperator<String> redactor, IntPredicate isExhaustedBy) {}
}
