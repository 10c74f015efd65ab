package seeded.api;

import seeded.api.internal.Exposed;

/** Listed, but exposes two types that are not. */
public interface Chosen {
  Exposed exposed();

  interface Nested {}
}
