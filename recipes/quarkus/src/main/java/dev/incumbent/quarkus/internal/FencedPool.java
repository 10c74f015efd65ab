package dev.incumbent.quarkus.internal;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.internal.lineage.Lineage;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.transaction.TransactionIntegration;
import io.quarkus.arc.ClientProxy;
import io.quarkus.arc.Unremovable;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import javax.sql.DataSource;

/**
 * Replaces Quarkus' data source bean, so that Hibernate and every injection point get the fence.
 * Only this class names Agroal, which an application may lack.
 */
@Singleton
@SuppressWarnings("ReferenceEquality")
final class FencedPool {
  /**
   * Its priority is low, so that it never silently displaces an application's own alternative. It
   * is a proxy, so that it also implements the methods of later versions of Agroal.
   */
  @Produces
  @ApplicationScoped
  @Alternative
  @Priority(0)
  @Unremovable // Hibernate looks it up at run time, which Quarkus does not count as a use.
  AgroalDataSource fenced(QuarkusDatabase database) {
    DataSource pool = database.pool();
    DataSource fenced = database.findFenced().map(DataSource.class::cast).orElse(pool);
    return (AgroalDataSource)
        Proxy.newProxyInstance(
            AgroalDataSource.class.getClassLoader(),
            new Class<?>[] {AgroalDataSource.class},
            (proxy, method, arguments) -> {
              boolean isAgroals = method.getDeclaringClass() == AgroalDataSource.class;
              if (isAgroals
                  && method.getReturnType() == Connection.class
                  && (CurrentLeadership.find().isPresent() || !Lineage.current().isEmpty())) {
                // getReadOnlyConnection(), which some drivers treat as a mere hint.
                return fenced.getConnection();
              } else if (method.getName().equals("unwrap")
                  && arguments[0] == AgroalDataSource.class) {
                return proxy;
              }
              try {
                return method.getName().equals("equals")
                    ? proxy == ClientProxy.unwrap(arguments[0])
                    : method.invoke(isAgroals ? pool : fenced, arguments);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }

  static boolean ignoresTransactions(DataSource pool) {
    return pool instanceof AgroalDataSource agroal
        && TransactionIntegration.none()
            .getClass()
            .isInstance(
                agroal.getConfiguration().connectionPoolConfiguration().transactionIntegration());
  }

  static int maxSize(DataSource pool) {
    return pool instanceof AgroalDataSource agroal
        ? agroal.getConfiguration().connectionPoolConfiguration().maxSize()
        : Integer.MAX_VALUE;
  }
}
