package dev.incumbent.lab.bench.failover;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.ServerCrash;
import java.time.Duration;

/** A fault of one server, which is injected into every system in the same way. */
public enum ServerFault {
  CRASH {
    @Override
    Active inject(Deployment deployment, int server) throws InterruptedException {
      ServerCrash crash = deployment.crashServer(server);
      return new Active(
          crash.beforeNanos(), crash.afterNanos(), () -> deployment.restartServer(server));
    }
  },

  PAUSE {
    @Override
    Active inject(Deployment deployment, int server) {
      ChildProcess process = deployment.server(server);
      deployment.beforeServerFault();
      long beforeNanos = System.nanoTime();
      process.signal("STOP");
      return new Active(
          beforeNanos,
          System.nanoTime(),
          () -> {
            process.signal("CONT");
            deployment.afterServerFault(server);
          });
    }
  },

  SLOW_DISK {
    @Override
    Active inject(Deployment deployment, int server) throws InterruptedException {
      deployment.beforeServerFault();
      long beforeNanos = System.nanoTime();
      SyncDelay delay = SyncDelay.attach(deployment.server(server).pid(), SYNC_DELAY);
      return new Active(
          beforeNanos,
          System.nanoTime(),
          () -> {
            delay.detach();
            deployment.afterServerFault(server);
          });
    }

    @Override
    boolean isTimely(Duration write) {
      return write.compareTo(SYNC_DELAY.dividedBy(2)) < 0;
    }
  };

  private static final Duration SYNC_DELAY = Duration.ofMillis(1_500);

  /** A fault that took effect between the two times. */
  record Active(long beforeNanos, long afterNanos, Healing healing) {}

  /** Undoes a fault. */
  interface Healing {
    void heal() throws InterruptedException;
  }

  abstract Active inject(Deployment deployment, int server) throws InterruptedException;

  /** Whether a write that took this long shows that the system has worked around the fault. */
  boolean isTimely(Duration write) {
    return true;
  }
}
