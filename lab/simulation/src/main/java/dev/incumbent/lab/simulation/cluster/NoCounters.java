package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.spi.Counters;

/** Discards a node's metrics. The simulation keeps its own counters. */
enum NoCounters implements Counters {
  INSTANCE;

  @Override
  public void add(String name, long amount) {}

  @Override
  public void set(String name, long value) {}
}
