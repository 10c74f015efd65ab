package dev.incumbent.hibernate.internal;

import dev.incumbent.election.CurrentLeadership;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.hibernate.cache.internal.NoCachingRegionFactory;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.QueryResultsCache;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.engine.spi.CacheInitiator;
import org.hibernate.service.spi.SessionFactoryServiceContributor;
import org.hibernate.service.spi.SessionFactoryServiceInitiatorContext;
import org.hibernate.service.spi.SessionFactoryServiceRegistryBuilder;

/**
 * Makes each read of the second-level and query caches a miss while the thread has a leadership. A
 * replica's cache does not know what the previous holder wrote on another replica (T-1). Writes
 * still reach the caches.
 *
 * <p>A session's cache mode would not do. Frameworks open sessions that no hook of ours sees before
 * their first query, and Hibernate ignores the mode for natural ids and while it cascades a delete.
 */
@SuppressWarnings("ReferenceEquality")
public final class CacheBypass implements SessionFactoryServiceContributor {
  @Override
  public void contribute(SessionFactoryServiceRegistryBuilder services) {
    services.addInitiator(
        new CacheInitiator() {
          @Override
          public CacheImplementor initiateService(SessionFactoryServiceInitiatorContext context) {
            CacheImplementor caches = super.initiateService(context);
            return caches.getRegionFactory() instanceof NoCachingRegionFactory
                ? caches
                : (CacheImplementor) wrap(CacheImplementor.class, caches);
          }
        });
  }

  /** Also wraps the caches that {@code target} returns. Each of them is read by {@code get}. */
  private static Object wrap(Class<?> type, Object target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("get") && CurrentLeadership.find().isPresent()) {
            return null;
          } else if (method.getName().equals("equals")) {
            return proxy == arguments[0];
          }
          try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            boolean isCache =
                returned == QueryResultsCache.class
                    || CachedDomainDataAccess.class.isAssignableFrom(returned);
            return isCache && result != null ? wrap(returned, result) : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }
}
