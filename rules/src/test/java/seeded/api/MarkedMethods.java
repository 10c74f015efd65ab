package seeded.api;

import org.jetbrains.annotations.ApiStatus;

/** Listed, with marks of which only the static method's counts. */
public interface MarkedMethods {
  @ApiStatus.Internal
  static void wire() {}

  @ApiStatus.Internal
  void run();
}
