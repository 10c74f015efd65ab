package seeded.api;

import org.jetbrains.annotations.ApiStatus;

/** Internal, in a package that is not. */
@ApiStatus.Internal
public interface Marked {
  interface Nested {}
}
