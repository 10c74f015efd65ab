package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.BusyClients;
import dev.incumbent.lab.harness.LockWorkload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/**
 * A process of {@code bench locks} with Curator at its defaults. Takes the database's URL and
 * ZooKeeper's connection string.
 */
public final class CuratorLockClient {
  private CuratorLockClient() {}

  public static void main(String[] arguments) throws Exception {
    try (CuratorFramework client =
        CuratorFrameworkFactory.newClient(arguments[1], new ExponentialBackoffRetry(100, 10))) {
      client.start();
      List<InterProcessMutex> mutexes =
          IntStream.rangeClosed(0, LockWorkload.MAX_KEYS)
              .mapToObj(key -> new InterProcessMutex(client, "/locks/" + key))
              .toList();
      new LockWorkload(
              PeerPool.of(arguments[0]), (key, _, wait, body) -> hold(mutexes.get(key), wait, body))
          .serve();
    }
  }

  private static void hold(InterProcessMutex mutex, Duration wait, BusyClients.Work body)
      throws Exception {
    if (!mutex.acquire(wait.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new TimeoutException("the mutex was not acquired");
    }
    try {
      body.once();
    } finally {
      mutex.release();
    }
  }
}
