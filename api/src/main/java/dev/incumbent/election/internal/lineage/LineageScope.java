package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.AttemptLeadership;
import dev.incumbent.election.internal.lineage.RememberedLeadership.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call or task on a thread's stack, and the {@link Lineage} that the thread has during it.
 *
 * <p>A thread that it creates for a single task inherits its work (S-3). Nothing awaits such a
 * thread, so a call that ends within its lease detaches it. Any other thread inherits nothing,
 * because it may go on to serve unrelated requests.
 *
 * <p>Threads: only its own thread uses it.
 */
final class LineageScope implements Lineage.Scope {
  /** The methods that create a thread for one task. They call no user code but a thread factory. */
  private static final Pattern PER_TASK =
      Pattern.compile(
          String.join(
              "|",
              "java.util.concurrent.ThreadPerTaskExecutor.newThread",
              "java.util.concurrent.StructuredTaskScopeImpl.fork",
              "java.util.stream.Gatherers.*MapConcurrentTask.<init>",
              "org.springframework.core.task.SimpleAsyncTaskExecutor.doExecute",
              "org.springframework.core.task.VirtualThreadTaskExecutor.execute"));

  /** Starting a virtual thread can make a pool create one of its own. */
  private static final Pattern POOL =
      Pattern.compile("java.util.concurrent.(ThreadPoolExecutor|ForkJoinPool).*");

  /** Leaves room for several nested thread factories. */
  private static final int MAX_FRAMES = 32;

  private static final ThreadLocal<@Nullable LineageScope> INNERMOST =
      new InheritableThreadLocal<>() {
        // It must not read this thread-local, whose map is being copied.
        @Override
        protected @Nullable LineageScope childValue(@Nullable LineageScope creator) {
          return creator == null ? null : creator.forNewThread();
        }
      };

  final Lineage lineage;

  /** Whether the lineage was given to the thread, so that even an empty one is no guess. */
  final boolean isSet;

  /** The leaderships that this call has entered. */
  final List<Leadership> entered;

  private final @Nullable LineageScope outer;
  private final @Nullable LeadershipFrame frames;

  /** What the threads that this call has created remember. */
  private final List<Leadership> inherited = new ArrayList<>();

  private LineageScope(
      Lineage lineage,
      boolean isSet,
      List<Leadership> entered,
      @Nullable LineageScope outer,
      @Nullable LeadershipFrame frames) {
    this.lineage = lineage;
    this.isSet = isSet;
    this.entered = entered;
    this.outer = outer;
    this.frames = frames;
  }

  static @Nullable LineageScope innermost() {
    return INNERMOST.get();
  }

  /** Starts a task, or a part of work that has another lineage. */
  static LineageScope set(Lineage lineage) {
    return open(lineage, true, List.of());
  }

  /** Starts a call that has entered these leaderships, and keeps the thread's lineage. */
  static LineageScope enter(List<Leadership> entered) {
    LineageScope outer = innermost();
    return open(Lineage.current(), outer != null && outer.isSet, entered);
  }

  private static LineageScope open(Lineage lineage, boolean isSet, List<Leadership> entered) {
    var scope = new LineageScope(lineage, isSet, entered, innermost(), LeadershipFrame.innermost());
    INNERMOST.set(scope);
    return scope;
  }

  @Override
  public void close() {
    if (outer == null) {
      INNERMOST.remove();
    } else {
      INNERMOST.set(outer);
    }
    for (Leadership work : inherited) {
      if (!work.remaining().isZero()) {
        Lineage.tasks(work).detach();
      }
    }
  }

  /** Returns this scope and those further up the stack, innermost first. */
  Stream<LineageScope> stack() {
    return Stream.iterate(this, Objects::nonNull, it -> it.outer);
  }

  private @Nullable LineageScope forNewThread() {
    if (Lineage.ofThread(lineage).isEmpty() || !isCreatingForOneTask()) {
      return null;
    }
    Lineage work = Lineage.capture(this).transform(all -> all.map(this::handDown));
    return work.isEmpty() ? null : new LineageScope(work, false, List.of(), null, null);
  }

  private static boolean isCreatingForOneTask() {
    return StackWalker.getInstance()
        .walk(all ->
            all.limit(MAX_FRAMES)
                .map(it -> it.getClassName() + "." + it.getMethodName())
                .takeWhile(POOL.asMatchPredicate().negate())
                .anyMatch(PER_TASK.asMatchPredicate()));
  }

  /** The outermost call of a leadership owns its threads, because it may await an inner call's. */
  private Leadership handDown(Leadership work) {
    if (work instanceof RememberedLeadership) {
      return work;
    }
    LineageScope owner = stack().filter(it -> it.has(work)).reduce(this, (_, further) -> further);
    for (Leadership known : owner.inherited) {
      if (AttemptLeadership.identityOf(known).equals(AttemptLeadership.identityOf(work))) {
        return known;
      }
    }
    owner.inherited.add(new RememberedLeadership(Kind.INHERITED, work));
    return owner.inherited.getLast();
  }

  private boolean has(Leadership work) {
    return lineage.leaderships().contains(work)
        || (frames != null
            && frames.stack().anyMatch(it -> it.leadership().grant().equals(work.grant())));
  }
}
