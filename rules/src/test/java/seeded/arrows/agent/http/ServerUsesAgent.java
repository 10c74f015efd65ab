package seeded.arrows.agent.http;

import seeded.arrows.agent.AgentUsesServer;

/** The other half. */
public abstract class ServerUsesAgent {
  abstract AgentUsesServer used();
}
