package dev.incumbent.lab.peers;

import dev.incumbent.lab.harness.LockWorkload;
import javax.sql.DataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** A process of {@code bench locks} with Spring Integration at its defaults. Takes the URL. */
public final class RegistryLockClient {
  private static final String SCHEMA = "org/springframework/integration/jdbc/schema-postgresql.sql";

  private RegistryLockClient() {}

  public static void main(String[] arguments) throws Exception {
    DataSource pool = PeerPool.of(arguments[0]);
    var schema = new ResourceDatabasePopulator(new ClassPathResource(SCHEMA));
    schema.setContinueOnError(true); // For the second process, the tables exist.
    schema.execute(pool);
    DefaultLockRepository repository = new DefaultLockRepository(pool);
    repository.setTransactionManager(new DataSourceTransactionManager(pool));
    repository.afterPropertiesSet();
    repository.afterSingletonsInstantiated();
    JdbcLockRegistry registry = new JdbcLockRegistry(repository);
    new LockWorkload(
            pool,
            (key, _, wait, body) -> registry.executeLocked(Integer.toString(key), wait, body::once))
        .serve();
  }
}
