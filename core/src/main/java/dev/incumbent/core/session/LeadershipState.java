package dev.incumbent.core.session;

/** How far it is. */
enum LeadershipState {
  PROMOTING,
  LEADING,
  STOPPING,
  ABANDONED,
  RELEASING
}
