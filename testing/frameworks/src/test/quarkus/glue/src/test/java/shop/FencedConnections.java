package shop;

import dev.incumbent.fence.jdbc.FencedDataSource;
import io.quarkus.hibernate.orm.PersistenceUnitExtension;
import io.quarkus.hibernate.orm.runtime.tenant.TenantConnectionResolver;
import io.quarkus.hibernate.orm.runtime.tenant.TenantResolver;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.SQLException;
import org.hibernate.engine.jdbc.connections.spi.ConnectionProvider;
import org.hibernate.service.UnknownUnwrapTypeException;

/**
 * Gives Hibernate the fenced data source. Quarkus accepts a connection provider only for a tenant,
 * so this needs {@code quarkus.hibernate-orm.multitenant=DATABASE}, and declares a single tenant.
 */
@Singleton
@PersistenceUnitExtension
final class FencedConnections implements TenantResolver, TenantConnectionResolver {
  private final FencedDataSource database;

  FencedConnections(FencedDataSource database) {
    this.database = database;
  }

  @Override
  public String getDefaultTenantId() {
    return "default";
  }

  @Override
  public String resolveTenantId() {
    return getDefaultTenantId();
  }

  @Override
  public ConnectionProvider resolve(String tenantId) {
    return new Provider(database);
  }

  private record Provider(FencedDataSource database) implements ConnectionProvider {
    @Override
    public Connection getConnection() throws SQLException {
      return database.getConnection();
    }

    @Override
    public void closeConnection(Connection connection) throws SQLException {
      connection.close();
    }

    /** Agroal returns the same connection until the JTA transaction ends. */
    @Override
    public boolean supportsAggressiveRelease() {
      return true;
    }

    @Override
    public boolean isUnwrappableAs(Class<?> type) {
      return false;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
      throw new UnknownUnwrapTypeException(type);
    }
  }
}
