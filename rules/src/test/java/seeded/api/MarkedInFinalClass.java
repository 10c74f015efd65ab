package seeded.api;

import org.jetbrains.annotations.ApiStatus;

/** Listed, with a marked method that nobody can override. */
public final class MarkedInFinalClass {
  @ApiStatus.Internal
  public void wire() {}

  public void run() {}
}
