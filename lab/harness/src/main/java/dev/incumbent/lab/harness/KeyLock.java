package dev.incumbent.lab.harness;

import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** A compared lock. */
public interface KeyLock {
  /**
   * Runs the body while it holds the key.
   *
   * @param updates whether the body writes to the database
   * @throws TimeoutException if the key was not acquired within {@code wait}
   */
  void hold(int key, boolean updates, Duration wait, BusyClients.Work body) throws Exception;
}
