package dev.incumbent.cli.run;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.incumbent.cli.Main;
import dev.incumbent.cli.supervisor.StopCause;
import dev.incumbent.threads.internal.Daemon;
import java.io.File;
import java.lang.System.Logger.Level;
import java.lang.invoke.MethodHandles;
import java.lang.ref.Reference;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.matcher.ElementMatchers;
import net.bytebuddy.pool.TypePool;

/**
 * The command line with a fault, which begins once the file in the property {@code trigger} exists.
 *
 * <p>The property {@code steps} lists methods of the supervisor as {@code Class.method}. They throw
 * an {@link Error} once each, in that order. With the property {@code beside}, the methods are in
 * that class's package instead, and run out of heap. A step that starts with {@code after:} only
 * has to be called, at any time. The property {@code memory} names a {@link Shortage}.
 */
public final class FaultyMain {
  private static final File TRIGGER = new File(System.getProperty("trigger"));
  private static final String BESIDE = System.getProperty("beside", StopCause.class.getName());
  private static final String PACKAGE = BESIDE.substring(0, BESIDE.lastIndexOf('.') + 1);
  private static final String AFTER = "after:";
  private static final Queue<String> STEPS = new ArrayDeque<>();
  private static final System.Logger LOG = System.getLogger("dev.incumbent.test");

  private FaultyMain() {}

  enum Shortage {
    /** The heap fills up and stays full. No error is seen outside the thread that fills it. */
    FULL,
    /** One allocation fails, which ends its thread. */
    UNCAUGHT,
    /** One allocation fails, and a future's failure is logged. */
    LOGGED,
    /** One allocation fails in a periodic task. */
    PERIODIC,
    /** Soft references are cleared, and a thread cannot start. The heap has room. */
    NO_THREAD
  }

  public static void main(String[] args) throws Exception {
    if (System.getProperty("steps") != null) {
      STEPS.addAll(List.of(System.getProperty("steps").split(" ", -1)));
      instrument();
    } else {
      Shortage shortage = Shortage.valueOf(System.getProperty("memory"));
      Daemon.start("fault", () -> cause(shortage));
    }
    Main.main(args);
  }

  private static void cause(Shortage shortage) {
    while (!TRIGGER.exists()) {
      LockSupport.parkNanos(20_000_000);
    }
    switch (shortage) {
      case FULL -> fillHeap();
      case UNCAUGHT -> allocateTooMuch();
      case LOGGED -> {
        try {
          CompletableFuture.runAsync(FaultyMain::allocateTooMuch).join();
        } catch (RuntimeException e) {
          LOG.log(Level.WARNING, "a task failed", e);
        }
      }
      case PERIODIC -> {
        var _ =
            Daemon.timer(Thread::new)
                .scheduleWithFixedDelay(FaultyMain::allocateTooMuch, 0, 1, TimeUnit.DAYS);
      }
      case NO_THREAD -> {
        for (int i = 0; i < 3; i++) {
          System.gc();
        }
        try {
          new Thread(null, () -> {}, "too-large", 1L << 60).start();
        } catch (OutOfMemoryError e) {
          LOG.log(Level.WARNING, "no thread", e);
          LOG.log(Level.WARNING, "a copy", new OutOfMemoryError().initCause(e));
          throw e;
        }
      }
    }
  }

  private static void allocateTooMuch() {
    Reference.reachabilityFence(new long[1 << 28]);
  }

  private static void fillHeap() {
    Object[] kept = {};
    while (true) {
      try {
        kept = new Object[] {kept};
      } catch (OutOfMemoryError _) {
        LockSupport.parkNanos(20_000_000);
        Reference.reachabilityFence(kept);
      }
    }
  }

  /** Defines the changed classes before their class loader would. */
  private static void instrument() throws ReflectiveOperationException {
    ClassFileLocator files = ClassFileLocator.ForClassLoader.ofSystemLoader();
    Map<String, List<String>> methods =
        STEPS.stream()
            .map(step -> step.replace(AFTER, "").split("\\.", -1))
            .collect(groupingBy(it -> it[0], mapping(it -> it[1], toList())));
    for (Map.Entry<String, List<String>> type : methods.entrySet()) {
      String[] names = type.getValue().toArray(String[]::new);
      byte[] changed =
          new ByteBuddy()
              .decorate(
                  TypePool.Default.of(files).describe(PACKAGE + type.getKey()).resolve(), files)
              .visit(Advice.to(FaultyMain.class).on(ElementMatchers.namedOneOf(names)))
              .make()
              .getBytes();
      MethodHandles.privateLookupIn(Class.forName(BESIDE), MethodHandles.lookup())
          .defineClass(changed);
    }
  }

  @Advice.OnMethodEnter(inline = false)
  public static synchronized void enter(@Advice.Origin("#t.#m") String method) {
    if (method.replace(PACKAGE, AFTER).equals(STEPS.peek())) {
      STEPS.remove();
    } else if (method.equals(PACKAGE + STEPS.peek()) && TRIGGER.exists()) {
      String step = STEPS.remove();
      if (System.getProperty("beside") != null) {
        allocateTooMuch();
      }
      throw new InternalError("injected in " + step);
    }
  }
}
