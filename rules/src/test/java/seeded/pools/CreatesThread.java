package seeded.pools;

abstract class CreatesThread {
  Thread create(Runnable task) {
    return new Thread(task);
  }
}
