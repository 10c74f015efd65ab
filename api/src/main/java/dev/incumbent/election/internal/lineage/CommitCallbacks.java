package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.RememberedLeadership.Kind;
import dev.incumbent.fencing.GrantId;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exempts the tasks that follow from a fenced commit which wrote (S-3). The fence has admitted that
 * commit, so no successor repeats them. The tasks that they start in turn are exempt too.
 *
 * <p>A chain of tasks that comes to the same step again is checked from there on, or it would lead
 * for ever. A step is identified by the methods on the stack that starts it, up to the framework's
 * call of the callback, so that it needs no knowledge of listeners or executors.
 *
 * <p>Threads: thread-safe. An instance is the end of one transaction, and has one thread.
 */
public final class CommitCallbacks {
  /** What calls a transaction's callbacks in Spring, and in Quarkus. */
  private static final List<String> CALLERS =
      List.of(
          "org.springframework.transaction.support.TransactionSynchronizationUtils", "com.arjuna.");

  /** Starts each stage of a pipeline, so different stages have the same stack. */
  private static final String NEXT_STAGE = "java.util.concurrent.CompletableFuture.postComplete";

  /** A pipeline with more stages is taken for a loop. */
  private static final int MAX_STAGES = 32;

  private static final ThreadLocal<@Nullable CommitCallbacks> INNERMOST = new ThreadLocal<>();

  private final @Nullable CommitCallbacks outer = INNERMOST.get();

  /** The work that has committed; empty until the transaction is known to have written. */
  private List<GrantId> committed = List.of();

  private CommitCallbacks() {}

  /** The calling thread is about to run a transaction's callbacks, until {@link #end}. */
  public static void begin() {
    INNERMOST.set(new CommitCallbacks());
  }

  /** The transaction has committed a fenced write. Does nothing outside {@link #begin}. */
  public static void noteWrite() {
    CommitCallbacks callbacks = INNERMOST.get();
    if (callbacks != null && callbacks.committed.isEmpty()) {
      callbacks.committed =
          Lineage.ofThread(Lineage.current()).leaderships().stream()
              .map(Leadership::grant)
              .toList();
    }
  }

  public static void end() {
    CommitCallbacks callbacks = INNERMOST.get();
    if (callbacks == null || callbacks.outer == null) {
      INNERMOST.remove();
    } else {
      INNERMOST.set(callbacks.outer);
    }
  }

  /** Returns the lineage of a task that the calling thread's work starts now. */
  static Lineage follow(Lineage work) {
    CommitCallbacks callbacks = INNERMOST.get();
    if (callbacks == null && work.leaderships().stream().noneMatch(Lineage::isExempt)) {
      return work;
    }
    List<String> step =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(
                all -> all.takeWhile(it -> !isCaller(it)).map(CommitCallbacks::methodOf).toList());
    boolean isInCallback =
        StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO)
            .walk(all -> all.anyMatch(CommitCallbacks::isCaller));
    Set<Integer> chain = new HashSet<>(work.chain);
    // Without repeated frames, a program has finitely many steps.
    int id = step.stream().distinct().toList().hashCode();
    int repeats = step.stream().anyMatch(it -> it.startsWith(NEXT_STAGE)) ? MAX_STAGES : 1;
    if (IntStream.range(0, repeats).noneMatch(it -> chain.add(id + it))) {
      return withoutExemptions(work);
    }
    List<GrantId> committed =
        Stream.iterate(callbacks, Objects::nonNull, it -> it.outer)
            .filter(_ -> isInCallback)
            .flatMap(it -> it.committed.stream())
            .toList();
    return work.withChain(chain)
        .transform(all -> all.map(it -> committed.contains(it.grant()) ? exempt(it) : it));
  }

  /** The lineage for each run of a wrapped task. A timer could repeat it, so one run is exempt. */
  public static Supplier<Lineage> forRuns(Lineage task) {
    return exemptFor(1, task);
  }

  /** The lineage for each stage that a timer or I/O thread submits to a wrapped executor. */
  public static Supplier<Lineage> forStages(Lineage creator) {
    return exemptFor(MAX_STAGES, creator);
  }

  private static Supplier<Lineage> exemptFor(int uses, Lineage work) {
    if (work.leaderships().stream().noneMatch(Lineage::isExempt)) {
      return () -> work;
    }
    AtomicLong left = new AtomicLong(uses);
    return () -> left.getAndDecrement() > 0 ? work : withoutExemptions(work);
  }

  private static Lineage withoutExemptions(Lineage work) {
    return work.transform(all -> all.map(RememberedLeadership::withoutExemption));
  }

  private static boolean isCaller(StackWalker.StackFrame frame) {
    return CALLERS.stream().anyMatch(frame.getClassName()::startsWith);
  }

  /** With its parameters where they can be loaded, because listeners are often overloads. */
  private static String methodOf(StackWalker.StackFrame frame) {
    String name = frame.getClassName() + "." + frame.getMethodName();
    try {
      return name + frame.getDescriptor();
    } catch (RuntimeException | LinkageError _) {
      return name;
    }
  }

  private static Leadership exempt(Leadership work) {
    return Lineage.isExempt(work) ? work : new RememberedLeadership(Kind.EXEMPT, work);
  }
}
