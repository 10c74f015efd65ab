package dev.incumbent.spring.comparison;

import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.ClusterLock;
import dev.incumbent.spring.LeaderOnly;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A bean without Incumbent's annotations. Its subclasses add one, and inherit all others. */
class Methods {
  static final ThreadLocal<Runnable> PENDING = new ThreadLocal<>();

  /** Selects a method, such as {@code Methods::required}. */
  interface Choice {
    Object call(Methods bean, Callable<?> body) throws Exception;
  }

  public Object bare(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional
  public Object required(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public Object requiresNew(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional(propagation = Propagation.NESTED)
  public Object nested(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional(propagation = Propagation.SUPPORTS)
  public Object supports(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional(propagation = Propagation.NOT_SUPPORTED)
  public Object notSupported(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional(propagation = Propagation.NEVER)
  public Object never(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional(propagation = Propagation.MANDATORY)
  public Object mandatory(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional(readOnly = true)
  public Object readOnly(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional
  @Cacheable(cacheNames = "results", key = "0")
  public Object cached(Callable<?> body) throws Exception {
    return body.call();
  }

  @Transactional
  public Object retried(Callable<?> body) throws Exception {
    return body.call();
  }

  static class Locked extends Methods {
    /** Runs the pending body. A {@code Callable} argument could contain an entity. */
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    @Transactional
    public void withArgument(Object unused) {
      PENDING.get().run();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object bare(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object required(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object requiresNew(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object nested(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object supports(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object notSupported(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object never(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object mandatory(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object readOnly(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object cached(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @ClusterLock(name = "orders", key = "1", waitFor = "${wait:2m}")
    public Object retried(Callable<?> body) throws Exception {
      return body.call();
    }
  }

  static class Leading extends Methods {
    @Override
    @LeaderOnly("shop")
    public Object bare(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object required(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object requiresNew(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object nested(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object supports(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object notSupported(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object never(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object mandatory(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object readOnly(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object cached(Callable<?> body) throws Exception {
      return body.call();
    }

    @Override
    @LeaderOnly("shop")
    public Object retried(Callable<?> body) throws Exception {
      return body.call();
    }
  }

  /** Each job runs the pending body once. */
  static class Scheduled {
    private final AtomicReference<Callable<?>> pending = new AtomicReference<>();

    public void submit(Callable<?> body) {
      pending.set(body);
    }

    @ClusterJob(name = "bare", cron = "-", maxAttempts = 1)
    public void bareJob() throws Exception {
      pending.getAndSet(() -> "").call();
    }

    @ClusterJob(name = "required", cron = "-", maxAttempts = 1)
    @Transactional
    public void requiredJob() throws Exception {
      bareJob();
    }
  }
}
