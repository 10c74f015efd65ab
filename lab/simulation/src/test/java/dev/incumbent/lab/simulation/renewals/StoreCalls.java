package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Fault.Kind;
import dev.incumbent.lab.simulation.renewals.port.Replica.CallFailure;
import dev.incumbent.lab.simulation.renewals.port.Row;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * One process's calls to the store. Each completes once, with a reply or a timeout, and a write
 * that timed out can still take effect.
 */
final class StoreCalls {
  private final Link link;
  private final long timeoutNanos;
  private final Consumer<Version> onSeen;
  private final TreeMap<Long, String> pending = new TreeMap<>();
  private final TreeMap<String, Long> counts = new TreeMap<>();

  /** By record, what happens right after its next read, which then takes most of its timeout. */
  final TreeMap<String, Runnable> afterNextRead = new TreeMap<>();

  /** When a call for a heartbeat record last failed. */
  long heartbeatFailedNanos = -1;

  /**
   * @param onSeen is told of each version that the process reads or successfully writes
   */
  StoreCalls(Link link, long timeoutNanos, Consumer<Version> onSeen) {
    this.link = link;
    this.timeoutNanos = timeoutNanos;
    this.onSeen = onSeen;
  }

  long count() {
    return counts.values().stream().mapToLong(it -> it).sum();
  }

  /** The number of reads and writes of that record. */
  long count(String record) {
    return counts.getOrDefault(record, 0L);
  }

  boolean isCalling(String record) {
    return pending.containsValue(record);
  }

  void read(long call, String name) {
    send(
        call,
        name,
        CallFailure.NO_EFFECT,
        () -> {
          if (name.startsWith(Version.HEARTBEATS)
              && link.impairments.has(Kind.HEARTBEAT_READS_FAIL)) {
            reply(call, link.arrivalNanos(), () -> fail(call, name, CallFailure.NO_EFFECT));
            return;
          }
          Version found = link.hides(name) ? Version.absent(name) : link.store.get(name);
          String server = link.store.server();
          boolean isLate =
              link.impairments.has(Kind.LATE_READS) && !name.startsWith(Version.HEARTBEATS);
          // One in five misses the timeout.
          long lateNanos = isLate ? link.random.nextLong(timeoutNanos * 5 / 4) : 0;
          Runnable next = afterNextRead.remove(name);
          if (next != null) {
            next.run();
            lateNanos = timeoutNanos * 7 / 8;
          }
          reply(
              call,
              link.arrivalNanos() + lateNanos,
              () -> {
                link.trace(() -> "has read " + found);
                onSeen.accept(found);
                link.replica().onRead(call, found.row, server);
              });
        });
  }

  void write(
      long call, String name, long ifVersion, Row row, Optional<String> server, boolean quiet) {
    Version next = new Version(name, Optional.of(row), link.name, link.scheduler.now());
    Runnable execute =
        () -> {
          boolean done =
              !link.hides(name) && link.store.compareAndSet(ifVersion, server, next, quiet);
          link.trace(() -> (done ? "WRITES " : "fails to write ") + next);
          long lateNanos =
              link.impairments.has(Kind.LATE_REPLIES) ? link.random.nextLong(2 * timeoutNanos) : 0;
          reply(call, link.arrivalNanos() + lateNanos, () -> onWritten(call, next, done));
        };
    send(
        call,
        name,
        CallFailure.OUTCOME_UNKNOWN,
        () -> {
          link.store.announce(next);
          if (link.impairments.has(Kind.LATE_WRITES)) {
            link.scheduler.after(link.random.nextLong(6 * timeoutNanos), execute);
          } else {
            execute.run();
          }
        });
  }

  private void onWritten(long call, Version next, boolean done) {
    if (done) {
      onSeen.accept(next);
    }
    link.replica().onWritten(call, done);
  }

  void list(long call, String prefix, String after, int limit) {
    send(
        call,
        "",
        CallFailure.NO_EFFECT,
        () -> {
          List<String> names =
              limit == 0
                  ? List.of()
                  : link.store.after(after).stream()
                      .map(it -> it.name)
                      .filter(it -> it.startsWith(prefix) && !link.hides(it))
                      .limit(limit)
                      .toList();
          reply(call, link.arrivalNanos(), () -> link.replica().onListed(call, names));
        });
  }

  private void send(long call, String name, CallFailure onTimeout, Runnable atStore) {
    counts.merge(name, 1L, Long::sum);
    pending.put(call, name);
    link.scheduler.at(
        link.arrivalNanos(),
        () -> {
          if (link.impairments.has(Kind.OUTAGE)) {
            reply(call, link.arrivalNanos(), () -> fail(call, name, CallFailure.NO_EFFECT));
          } else if (link.impairments.has(Kind.HEARTBEATS_DENIED) && link.hides(name)) {
            reply(call, link.arrivalNanos(), () -> fail(call, name, CallFailure.DENIED));
          } else {
            atStore.run();
          }
        });
    reply(call, link.scheduler.now() + timeoutNanos, () -> fail(call, name, onTimeout));
  }

  private void fail(long call, String name, CallFailure failure) {
    link.trace(() -> "its call for '" + name + "' fails: " + failure);
    if (name.startsWith(Version.HEARTBEATS)) {
      heartbeatFailedNanos = link.scheduler.now();
    }
    link.replica().onFailed(call, failure);
  }

  private void reply(long call, long atNanos, Runnable completion) {
    link.deliver(
        atNanos,
        () -> {
          if (pending.remove(call) != null) {
            completion.run();
          }
        });
  }
}
