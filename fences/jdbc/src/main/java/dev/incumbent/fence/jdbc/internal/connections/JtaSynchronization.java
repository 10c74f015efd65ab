package dev.incumbent.fence.jdbc.internal.connections;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/** A {@code Synchronization} of javax, Jakarta or Atomikos. */
@SuppressWarnings("ReferenceEquality")
public abstract class JtaSynchronization implements InvocationHandler {
  private static final int STATUS_COMMITTED = 3;

  private static final @Nullable Method NARAYANA_SETTINGS =
      OptionalMethods.find("com.arjuna.ats.jta.common.jtaPropertyManager", "getJTAEnvironmentBean");

  /** An exception rolls the transaction back. */
  protected void beforeCompletion() {}

  /** Atomikos calls it a second time, without {@code hasCommitted}. */
  protected abstract void afterCompletion(boolean hasCommitted);

  /** Returns false if the transaction accepts none, as one may that is already completing. */
  public final boolean tryRegister(Object transaction) {
    return tryCall(transaction, "registerSynchronization");
  }

  /**
   * Like {@link #tryRegister}, for the calling thread's transaction. Narayana accepts an interposed
   * one even during Hibernate's last flush, and tells it the outcome before the ordinary ones.
   */
  public final boolean tryInterpose(Object transaction) {
    Object registry =
        NARAYANA_SETTINGS != null && transaction.getClass().getName().startsWith("com.arjuna.")
            ? OptionalMethods.call(
                OptionalMethods.call(null, NARAYANA_SETTINGS),
                "getTransactionSynchronizationRegistry")
            : null;
    return (registry != null && tryCall(registry, "registerInterposedSynchronization"))
        || tryRegister(transaction);
  }

  private boolean tryCall(Object owner, String register) {
    for (Method method : owner.getClass().getMethods()) {
      if (method.getName().equals(register) && method.trySetAccessible()) {
        Class<?>[] type = method.getParameterTypes();
        try {
          method.invoke(owner, Proxy.newProxyInstance(type[0].getClassLoader(), type, this));
          return true;
        } catch (ReflectiveOperationException _) {
          return false;
        }
      }
    }
    return false;
  }

  @Override
  public final @Nullable Object invoke(
      Object proxy, Method method, @Nullable Object @Nullable [] args)
      throws ReflectiveOperationException {
    Object first = args == null ? null : args[0];
    switch (method.getName()) {
      case "beforeCompletion" -> beforeCompletion();
      case "afterCompletion" ->
          afterCompletion(
              first instanceof Integer status
                  ? status == STATUS_COMMITTED
                  : String.valueOf(first).equals("COMMITTING"));
      case "equals" -> {
        return first == proxy;
      }
      default -> {
        return method.invoke(this, args);
      }
    }
    return null;
  }
}
