package seeded.arrows.agent;

import seeded.arrows.monitor.MonitorUsesCli;

public abstract class AgentUsesMonitor {
  abstract MonitorUsesCli used();
}
