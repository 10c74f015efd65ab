package dev.incumbent.shards;

import static dev.incumbent.shards.VirtualTime.MILLI;
import static dev.incumbent.shards.VirtualTime.SECOND;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Leadership;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The hooks and calls of one process, which can be slow or fail. They check H-6. */
final class ModelHooks {
  private enum Phase {
    OPENING,
    OPEN,
    CLOSING
  }

  private record Loaded(Leadership leadership, Phase phase) {}

  private final VirtualTime time;
  private final Map<Integer, Loaded> loaded = new HashMap<>();
  private ModelProcess process;
  long minOpenNanos;
  long maxOpenNanos = 20 * MILLI;
  long maxCloseNanos = 20 * MILLI;
  boolean openFails;
  boolean closeFails;
  int lateCloses;
  int mostOpening;

  ModelHooks(VirtualTime time) {
    this.time = time;
  }

  void attach(ModelProcess owner) {
    process = owner;
    call();
  }

  void heal() {
    minOpenNanos = 0;
    maxOpenNanos = 20 * MILLI;
    maxCloseNanos = 20 * MILLI;
    openFails = false;
    closeFails = false;
  }

  CompletionStage<?> open(Shard shard) {
    Loaded before = enter(shard, Phase.OPENING);
    time.check(before == null, "H-6: onOpen ran before the last onClose had returned");
    int opening = (int) loaded.values().stream().filter(it -> it.phase == Phase.OPENING).count();
    mostOpening = Math.max(mostOpening, opening);
    CompletableFuture<Void> done = new CompletableFuture<>();
    process.inProcess(
        minOpenNanos + time.upTo(maxOpenNanos),
        () -> {
          if (openFails) {
            loaded.remove(shard.number());
            done.completeExceptionally(new IllegalStateException("planted"));
          } else {
            enter(shard, Phase.OPEN);
            done.complete(null);
          }
        });
    return done;
  }

  CompletionStage<?> close(Shard shard) {
    requireOpen(shard, "onClose");
    time.check(!process.working.contains(shard), "H-6: onClose ran before the work had returned");
    time.check(
        process.member.candidacies().find(shard.number()).isEmpty(),
        "H-6: onClose ran for a shard that is served");
    time.check(shard.stopSignal().isSet(), "H-6: onClose ran before the stop signal");
    enter(shard, Phase.CLOSING);
    CompletableFuture<Void> done = new CompletableFuture<>();
    process.inProcess(
        time.upTo(maxCloseNanos),
        () -> {
          loaded.remove(shard.number());
          boolean isLate = shard.leadership().remaining().isZero();
          lateCloses += isLate ? 1 : 0;
          if (closeFails) {
            fail(done, isLate);
          } else {
            done.complete(null);
          }
        });
    return done;
  }

  private void fail(CompletableFuture<Void> close, boolean isLate) {
    long failures = process.member.candidacies().failures();
    int lines = process.log.size();
    close.completeExceptionally(new IllegalStateException("planted"));
    time.check(
        process.member.candidacies().failures() - failures == (isLate ? 0 : 1)
            && process.log.stream().skip(lines).anyMatch(it -> it.startsWith("ERROR")) != isLate,
        "H-6: a failed onClose is an error exactly under a valid lease");
  }

  private Loaded enter(Shard shard, Phase phase) {
    return loaded.put(shard.number(), new Loaded(shard.leadership(), phase));
  }

  void requireOpen(Shard shard, String what) {
    time.check(
        new Loaded(shard.leadership(), Phase.OPEN).equals(loaded.get(shard.number())),
        "H-6: " + what + " ran for a shard that is not open");
  }

  /** Calls a random shard a few times a second. */
  private void call() {
    process.inProcess(time.upTo(SECOND / 2), this::call);
    Shard shard =
        process.member.candidacies().find(time.random.nextInt(process.config.count())).orElse(null);
    if (shard != null) {
      requireOpen(shard, "a call");
      CompletableFuture<Void> returned = ((ModelCandidacy.Lease) shard.leadership()).enter();
      process.inProcess(
          time.upTo(process.maxReturnNanos),
          () -> {
            requireOpen(shard, "the end of a call");
            returned.complete(null);
          });
    }
  }

  void checkClosed(Leadership released) {
    time.check(
        loaded.values().stream().noneMatch(it -> it.leadership.equals(released)),
        "H-6: a shard was released before onClose had returned");
  }

  void checkPublished(Bytes metadata) {
    MemberReport report = MemberReport.parse("", metadata).orElseThrow();
    loaded.forEach((number, it) ->
        time.check(
            it.phase != Phase.OPENING
                || (it.leadership.stopSignal().isSet()
                    ? !report.serves(number)
                    : report.isOpening(number) && report.shards().get(number)),
            "H-6: an opening shard was not published as opening"));
  }
}
