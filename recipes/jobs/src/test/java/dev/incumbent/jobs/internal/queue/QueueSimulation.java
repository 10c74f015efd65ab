package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.UnknownOutcome;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.jobs.internal.schedule.RepeatRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs {@link QueuePlan} and {@link QueueDispatcher} in virtual time, from a seed. Callers commit
 * or roll back, handlers fail, replies are lost, workers die or are replaced while they continue,
 * and the database crashes and loses unflushed claims. The faults then end, and the queue must
 * drain.
 */
final class QueueSimulation {
  private static final int STEPS = 500;
  private static final int MAX_DRAIN_STEPS = 50_000;
  private static final List<String> SCHEDULES = List.of("*/2 * * * * * Z", "*/3 * * * * * Z");

  /** A caller's open transaction, and what it has promised once it commits. */
  private record Call(ModelQueueTable.Transaction transaction, Runnable onCommit) {}

  final SplittableRandom random;
  final ModelQueueTable table;
  final QueueInvariants invariants = new QueueInvariants();
  final Map<String, Integer> batchSizes = new TreeMap<>();
  final int threads;
  long now = 1_800_000_000_000L;

  private final Map<String, QueuePlan> plans = new HashMap<>();
  private final int replicas;
  private final boolean hasSchedules;
  private final List<SimulatedWorker> workers = new ArrayList<>();

  /** The workers whose leases the coordinator still honours. */
  private final Map<String, SimulatedWorker> leases = new TreeMap<>();

  private final List<Call> calls = new ArrayList<>();
  private boolean hasFaults = true;

  QueueSimulation(long seed, ModelQueueTable.Mutation mutation) {
    random = new SplittableRandom(seed);
    table = new ModelQueueTable(mutation);
    threads = 1 + random.nextInt(4);
    replicas = 1 + random.nextInt(3);
    hasSchedules = random.nextInt(4) == 0;
    handle("pay", true, random.nextBoolean() ? 1 : 3);
    if (random.nextBoolean()) {
      handle("mail", false, 1);
    }
  }

  private void handle(String job, boolean transactional, int batchSize) {
    RepeatRule rule =
        new RepeatRule(
            transactional,
            OptionalInt.of(transactional ? 1 + random.nextInt(3) : 1),
            Optional.of(Duration.ofMillis(100)).filter(_ -> transactional),
            UnknownOutcome.RUN_AGAIN_IF_SAFE);
    Optional<Duration> skipAfter =
        Optional.of(Duration.ofSeconds(1)).filter(_ -> random.nextInt(4) == 0);
    int catchUp = 1 + random.nextInt(2);
    plans.put(
        job,
        new QueuePlan(
            new JobOptions(false, catchUp, skipAfter, rule, Optional.empty(), true, List.of())));
    batchSizes.put(job, batchSize);
  }

  QueuePlan plan(String job) {
    return plans.get(job);
  }

  boolean flushesClaims() {
    return plans.containsKey("mail");
  }

  boolean fault(int oneIn) {
    return hasFaults && random.nextInt(oneIn) == 0;
  }

  <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  long randomId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  boolean isVacant(String slot) {
    return !leases.containsKey(slot);
  }

  void run() {
    for (int i = 0; i < STEPS; i++) {
      now += random.nextInt(60);
      switch (random.nextInt(16)) {
        case 0, 1 -> startCall();
        case 2, 3 -> endCall();
        case 4 -> injectFault();
        default -> work();
      }
    }
    hasFaults = false;
    while (!calls.isEmpty()) {
      endCall();
    }
    for (QueueRow row : List.copyOf(table.rows.values())) {
      while (row.repeat() != null && !tryCancel(row.id())) {
        work();
      }
    }
    while (!calls.isEmpty()) {
      endCall();
    }
    for (int i = 0;
        i < MAX_DRAIN_STEPS && !table.rows.values().stream().allMatch(QueueRow::isFailed);
        i++) {
      now += random.nextInt(200);
      work();
    }
    invariants.requireSettled(table.rows.values());
  }

  private void work() {
    if (leases.size() < replicas && random.nextInt(5) == 0) {
      String slot = Stream.of("1", "2", "3").filter(this::isVacant).findFirst().orElseThrow();
      workers.add(new SimulatedWorker(this, slot));
      leases.put(slot, workers.getLast());
    } else if (!workers.isEmpty()) {
      SimulatedWorker worker = pick(workers);
      worker.step();
      if (worker.knowsLoss() && worker.attempts.isEmpty()) {
        workers.remove(worker);
      }
      invariants.requireOnePerKey(
          workers.stream()
              .flatMap(it -> it.attempts.stream())
              .flatMap(SimulatedAttempt::ableToCommit));
    }
  }

  private void injectFault() {
    int kind = random.nextInt(12);
    if (kind == 0) {
      table.crash();
    } else if (kind <= 2 && !workers.isEmpty()) {
      SimulatedWorker worker = pick(workers);
      leases.values().remove(worker);
      if (kind == 1) {
        worker.attempts.forEach(SimulatedAttempt::kill);
        workers.remove(worker);
      }
    } else if (kind == 3) {
      retryFailed();
    }
  }

  private void retryFailed() {
    ModelQueueTable.Transaction transaction = table.new Transaction(null);
    for (QueueRow row : table.rows.values()) {
      if (row.isFailed() && !table.isLocked(row.id())) {
        QueueRow.Run run =
            QueueRow.Run.fresh(row.run().id(), row.run().payload(), row.run().scheduledFor());
        transaction.writes.put(
            row.id(), Change.to(row.freed(run.marked(QueueRow.Mark.SINGLE, ""), now, now)));
        invariants.retried(row);
      }
    }
    var _ = transaction.commit();
  }

  private void startCall() {
    String job = pick(List.copyOf(batchSizes.keySet()));
    boolean repeats = hasSchedules && random.nextInt(4) == 0;
    RowId id =
        new RowId(job, repeats ? "tenant" : "key " + random.nextInt(random.nextBoolean() ? 2 : 50));
    QueueRow stored = table.rows.get(id);
    if (random.nextInt(6) == 0) {
      var _ = tryCancel(id);
      return;
    }
    boolean isSame = stored != null && random.nextInt(3) == 0;
    String payload = isSame ? stored.run().payload() : "payload " + invariants.now();
    QueueRow fresh =
        repeats
            ? QueuePlan.repeating(id, randomId(), pick(SCHEDULES), now)
            : QueuePlan.enqueued(
                id, randomId(), payload, now + Math.max(0, random.nextInt(-2_000, 2_000)), now);
    Change change = stored == null ? Change.to(fresh) : QueuePlan.replaced(stored, fresh);
    var _ = tryCall(id, change, repeats ? () -> {} : () -> invariants.enqueued(id, payload));
  }

  private boolean tryCancel(RowId id) {
    List<RowId> all =
        table.rows.keySet().stream()
            .filter(it -> it.job().equals(id.job()) && it.key().equals(id.key()))
            .toList();
    if (all.stream().anyMatch(table::isLocked)
        || !tryCall(id, Change.DELETE, () -> invariants.cancelled(id))) {
      return false;
    }
    all.forEach(it -> calls.getLast().transaction().writes.put(it, Change.DELETE));
    return true;
  }

  /** Returns false if the call would wait for a lock. */
  private boolean tryCall(RowId id, Change change, Runnable onCommit) {
    if (table.isLocked(id)) {
      return false;
    }
    calls.add(new Call(table.new Transaction(null), onCommit));
    calls.getLast().transaction().writes.put(id, change);
    return true;
  }

  private void endCall() {
    if (calls.isEmpty()) {
      return;
    }
    Call call = calls.remove(random.nextInt(calls.size()));
    if (fault(5)) {
      call.transaction().rollback();
    } else if (call.transaction().commit()) {
      call.onCommit().run();
      if (!workers.isEmpty()) {
        call.transaction().writes.values().forEach(pick(workers)::wake);
      }
    }
  }
}
