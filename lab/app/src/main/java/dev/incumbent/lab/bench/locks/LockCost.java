package dev.incumbent.lab.bench.locks;

import dev.incumbent.lab.Figure;

/**
 * A cost of one acquisition.
 *
 * <p>Round trips, flushes, WAL and the server's CPU time are PostgreSQL's, and include the body's.
 * Flushes are counted as commits of transactions that wrote or locked a row; concurrent commits can
 * share one flush of the disk. Allocation, thread starts and the client's CPU time cover its whole
 * process, the last including the JIT compiler.
 */
enum LockCost {
  TIME("time", "ms", "ms", 2),
  ROUND_TRIPS("round trips", "round trips", "trips", 1),
  COMMITS("commits", "commits", "commits", 1),
  WAL("WAL", "KiB", "WAL KiB", 1),
  ALLOCATED("allocated", "KiB", "heap KiB", 0),
  THREAD_STARTS("thread starts", "threads", "starts", 3),
  CLIENT_CPU("client CPU", "µs", "client µs", 0),
  SERVER_CPU("server CPU", "µs", "server µs", 0),
  TIMEOUTS("timeouts", "timeouts", "timeouts", 1);

  private final String field;
  private final String unit;
  final String heading;
  final int decimals;

  LockCost(String field, String unit, String heading, int decimals) {
    this.field = field;
    this.unit = unit;
    this.heading = heading;
    this.decimals = decimals;
  }

  Figure of(Figure rate) {
    return rate.beside(field, unit);
  }
}
