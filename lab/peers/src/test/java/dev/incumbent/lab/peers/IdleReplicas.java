package dev.incumbent.lab.peers;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The process of {@link IdleRequests} that runs three replicas, each with its own client. The first
 * leads every election. For each number on stdin, they join further elections up to that total, and
 * the process prints how many leaderships have started so far.
 */
final class IdleReplicas {
  /** One client of the coordinator. */
  interface Replica {
    /** Campaigns in the background, and calls {@code elected} at the start of each leadership. */
    void campaign(String election, Runnable elected) throws Exception;
  }

  private static final int REPLICAS = 3;

  private IdleReplicas() {}

  /** Exits when stdin closes. */
  static void run(Callable<Replica> connect) throws Exception {
    List<Replica> replicas = new ArrayList<>();
    while (replicas.size() < REPLICAS) {
      replicas.add(connect.call());
    }
    AtomicInteger leaderships = new AtomicInteger();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    int joined = 0;
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      int total = Integer.parseInt(line);
      CountDownLatch led = new CountDownLatch(total - joined);
      Runnable elected =
          () -> {
            leaderships.incrementAndGet();
            led.countDown();
          };
      for (Replica replica : replicas) {
        for (int i = joined; i < total; i++) {
          replica.campaign("idle-" + i, elected);
        }
        led.await();
      }
      joined = total;
      System.out.println(leaderships.get());
    }
    Runtime.getRuntime().halt(0);
  }
}
