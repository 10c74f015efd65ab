package dev.incumbent.cli.run;

import dev.incumbent.cli.supervisor.ForwardedSignal;
import dev.incumbent.cli.supervisor.ProcessGroup;
import dev.incumbent.output.Output;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/**
 * Replaces the JVM's handling of termination signals with a callback.
 *
 * <p>The JDK offers this only in {@code sun.misc.Signal}, which causes a compiler warning, so it is
 * called by reflection. The receiver runs on the JVM's signal thread and must not block.
 */
public final class Signals {
  static final String HANGUP_IGNORED = "ignored SIGHUP: the command is not running on this host";

  /** Read before any handler is installed, because a terminal that hangs up is gone. */
  private static final boolean AT_TERMINAL = ProcessGroup.hasTerminal();

  private Signals() {}

  /**
   * Whether a waiting {@code run} ignores SIGHUP, which a reload sends to the service on every
   * host. At a terminal, it means that the user has left.
   */
  static boolean ignoresHangup(RunConfig config) {
    return !AT_TERMINAL && !config.isScheduled();
  }

  /** Covers the wait for a service's fences, which precedes {@link #install(Consumer)}. */
  public static void ignoreEarlyHangup(RunConfig config, Output output) {
    if (ignoresHangup(config)) {
      install(ForwardedSignal.HUP, _ -> output.note(HANGUP_IGNORED));
    }
  }

  /**
   * Sends INT, TERM and HUP to {@code receiver}. A signal that was ignored at startup ({@code
   * nohup}) stays ignored.
   *
   * @throws IllegalStateException if this JVM does not support signal handlers
   */
  public static void install(Consumer<ForwardedSignal> receiver) {
    for (ForwardedSignal signal : ForwardedSignal.values()) {
      install(signal, receiver);
    }
  }

  private static void install(ForwardedSignal signal, Consumer<ForwardedSignal> receiver) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      Object name = signalType.getConstructor(String.class).newInstance(signal.name());
      Object proxy =
          Proxy.newProxyInstance(
              handlerType.getClassLoader(),
              new Class<?>[] {handlerType},
              handler(signal, receiver));
      Object before =
          signalType.getMethod("handle", signalType, handlerType).invoke(null, name, proxy);
      Object ignored = handlerType.getField("SIG_IGN").get(null);
      if (before != null && before.equals(ignored)) {
        signalType.getMethod("handle", signalType, handlerType).invoke(null, name, ignored);
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JVM does not support signal handlers", e);
    }
  }

  private static InvocationHandler handler(
      ForwardedSignal signal, Consumer<ForwardedSignal> receiver) {
    return (_, method, arguments) -> {
      if (method.getName().equals("handle")) {
        receiver.accept(signal);
        return null;
      }
      return method.invoke(receiver, arguments);
    };
  }
}
