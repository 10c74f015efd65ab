package dev.incumbent.client;

/** Seeded bug: the release does not wait for the work to return. The checker must report S-5. */
final class CallCounter {
  private boolean closed;

  synchronized boolean enter() {
    return !closed;
  }

  synchronized void exit() {
    notifyAll();
  }

  synchronized void close() {
    closed = true;
  }

  boolean isIdle() {
    return true;
  }

  void awaitNone() {}
}
