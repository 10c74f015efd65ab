package seeded.arrows.agent;

import seeded.arrows.agent.http.ServerUsesAgent;

/** One half of a cycle. */
public abstract class AgentUsesServer {
  abstract ServerUsesAgent used();
}
