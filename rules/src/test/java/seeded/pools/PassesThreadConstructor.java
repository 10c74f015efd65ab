package seeded.pools;

import java.util.concurrent.ThreadFactory;

abstract class PassesThreadConstructor {
  ThreadFactory factory() {
    return Thread::new;
  }
}
