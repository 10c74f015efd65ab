package dev.incumbent.fence.jdbc.internal;

/** The loggers that several classes share. Operators configure them, so the names never change. */
public final class LoggerNames {
  public static final String FAILOVER =
      "dev.incumbent.fence.jdbc.internal.connections.FailoverWatch";
  public static final String LEADER_CONNECTIONS =
      "dev.incumbent.fence.jdbc.internal.connections.LeaderConnections";
  public static final String CONNECTION =
      "dev.incumbent.fence.jdbc.internal.datasource.FencedConnection";

  private LoggerNames() {}
}
