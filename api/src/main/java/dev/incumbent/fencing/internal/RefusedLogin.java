package dev.incumbent.fencing.internal;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;

/**
 * Marks a fence's rejection as a refused login, which can end by itself, as it does during a
 * password rotation. An adapter that reports logins and missing permissions alike marks both.
 */
public final class RefusedLogin {
  private static final String VALUE = "login";

  private RefusedLogin() {}

  /** Returns a rejection, which is marked if {@code isLogin}. */
  public static Failure rejection(String message, boolean isLogin) {
    return new Failure(FailureCode.REJECTED, message, isLogin ? VALUE : "", "");
  }

  public static boolean isCauseOf(Failure failure) {
    return failure.equals(rejection(failure.message(), true));
  }
}
