package dev.incumbent.lab.faults.process;

import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/**
 * A node's process: {@code MAIN ARGUMENT…}, the product's main class and its arguments. It also
 * reports its clock if the clock's rate is changed.
 */
public final class NodeMain {
  private static final String FAKETIME_VARIABLE = "FAKETIME";

  private NodeMain() {}

  public static void main(String[] args) throws ReflectiveOperationException {
    if (System.getenv(FAKETIME_VARIABLE) != null) {
      new ClockReporter(new RecorderChannel()).start();
    }
    Object arguments = Arrays.copyOfRange(args, 1, args.length);
    try {
      var _ = Class.forName(args[0]).getMethod("main", String[].class).invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(args[0] + " failed", e.getCause());
    }
  }
}
