package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.threads.internal.Daemon;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Labels this process's pod for each election that it leads, and removes the label from all other
 * pods, so that a Service can route to the leader. It repeats this every few seconds while it
 * leads, in case a former leader resumes in the middle of its own update.
 *
 * <p>Not guaranteed: that exactly one pod, or only the leader's, has the label at any time. The
 * label follows the leadership and does not affect it.
 *
 * <p>Threads: thread-safe; a dedicated thread makes the calls.
 */
final class LeaderPod {
  /** The prefix of the label's key, which is followed by the Lease's name. */
  static final String PREFIX = "leader.incumbent.dev/";

  private static final Logger LOG = System.getLogger(LeaderPod.class.getName());
  private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);
  private static final long AGAIN_MILLIS = 5_000;
  private static final long CLOSE_MILLIS = 1_000;

  private final Supplier<NonNamespaceOperation<Pod, PodList, PodResource>> pods;
  private final String own;
  private final TreeMap<ElectionName, Long> led = new TreeMap<>();
  private final ScheduledExecutorService thread =
      Daemon.timer(work -> Daemon.thread("incumbent-kubernetes-pod", work));
  private boolean failed;

  private LeaderPod(Supplier<NonNamespaceOperation<Pod, PodList, PodResource>> pods, String own) {
    this.pods = pods;
    this.own = own;
  }

  static LeaderPod start(
      Supplier<NonNamespaceOperation<Pod, PodList, PodResource>> pods, String own) {
    LeaderPod pod = new LeaderPod(pods, own);
    pod.lookAgainLater();
    return pod;
  }

  /**
   * Locks, jobs and shards have no label. No Service selects them, and every change of a pod is
   * sent to all who watch pods.
   */
  static boolean hasLabel(ElectionName election, String holder) {
    ElectionKind kind = ElectionKind.of(election);
    return !holder.endsWith(LockNames.CANDIDATE_SUFFIX)
        && !kind.isJob()
        && kind.findShardGroup().isEmpty();
  }

  /** Records that this process has just acquired or renewed the leadership. */
  void leads(ElectionName election, long token) {
    Long before;
    synchronized (led) {
      before = led.put(election, token);
    }
    if (before == null) {
      thread.execute(() -> put(election));
    }
  }

  /** Records the token of the election's current leader; 0 if there is none. */
  void sees(ElectionName election, long token) {
    boolean ended;
    synchronized (led) {
      Long own = led.get(election);
      ended = own != null && own != token;
      if (ended) {
        led.remove(election);
      }
    }
    if (ended) {
      thread.execute(() -> put(election));
    }
  }

  private boolean isLed(ElectionName election) {
    synchronized (led) {
      return led.containsKey(election);
    }
  }

  private void lookAgainLater() {
    ScheduledFuture<?> _ = thread.schedule(this::lookAgain, AGAIN_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void lookAgain() {
    try {
      List<ElectionName> now;
      synchronized (led) {
        now = List.copyOf(led.keySet());
      }
      now.forEach(this::put);
    } finally {
      lookAgainLater();
    }
  }

  /** Updates the pods' labels to match the current leadership. */
  private void put(ElectionName election) {
    String label = PREFIX + LeaseNames.labelOf(election);
    try {
      boolean leads = isLed(election);
      boolean isLabelled = false;
      for (Pod pod : pods.get().withLabel(label, "true").list().getItems()) {
        String name = pod.getMetadata().getName();
        if (leads && name.equals(own)) {
          isLabelled = true;
        } else if (leads || name.equals(own)) {
          label(name, label, "null");
        }
      }
      if (leads && !isLabelled) {
        label(own, label, "\"true\"");
      }
      failed = false;
    } catch (KubernetesClientException e) {
      LOG.log(
          failed || thread.isShutdown() ? Level.DEBUG : Level.WARNING,
          () -> "cannot update the leader label of pod " + own + ": " + ApiErrors.explain(e));
      failed = true;
    }
  }

  private void label(String pod, String label, String value) {
    Pod named = new PodBuilder().withNewMetadata().withName(pod).endMetadata().build();
    pods.get()
        .resource(named)
        .patch(MERGE, "{\"metadata\":{\"labels\":{\"" + label + "\":" + value + "}}}");
  }

  /** Removes the remaining labels, waiting at most one second. */
  void close() {
    List<ElectionName> left;
    synchronized (led) {
      left = List.copyOf(led.keySet());
      led.clear();
    }
    left.forEach(election -> thread.execute(() -> put(election)));
    thread.shutdown();
    try {
      if (!thread.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
        thread.shutdownNow();
      }
    } catch (InterruptedException _) {
      thread.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
