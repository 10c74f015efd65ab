package dev.incumbent.fence.jdbc;

import com.alibaba.druid.pool.DruidDataSource;
import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import io.agroal.api.AgroalDataSource;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import javax.transaction.TransactionManager;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.commons.dbcp2.managed.BasicManagedDataSource;
import org.apache.geronimo.transaction.manager.TransactionManagerImpl;
import org.jspecify.annotations.Nullable;

/**
 * A pool of one connection, so that each borrower gets the previous one's session.
 *
 * @param manager null without JTA
 */
record TestPool(DataSource source, @Nullable Manager manager, AutoCloseable closer) {
  /** Narayana implements {@code jakarta.transaction}, and the others {@code javax.transaction}. */
  record Manager(Step begin, Step commit, Callable<AutoCloseable> suspend) {
    static Manager of(TransactionManager manager) {
      return new Manager(manager::begin, manager::commit, () -> manager.suspend()::rollback);
    }

    static Manager narayana() {
      var manager = JtaContract.MANAGER;
      return new Manager(manager::begin, manager::commit, () -> manager.suspend()::rollback);
    }
  }

  enum Product {
    HIKARI,
    AGROAL,
    DBCP,
    TOMCAT,
    DRUID,
    AGROAL_JTA,
    AGROAL_XA,
    /** With a wrapper between the pool and the fence. */
    AGROAL_JTA_WRAPPED,
    DBCP_JTA,
    ATOMIKOS
  }

  static TestPool open(Product product, Database database, String xaClass) throws Exception {
    Database.Address address = database.address();
    return switch (product) {
      case HIKARI -> {
        HikariDataSource pool = database.pool();
        pool.setMaximumPoolSize(1);
        yield new TestPool(pool, null, pool);
      }
      case AGROAL, AGROAL_JTA, AGROAL_XA, AGROAL_JTA_WRAPPED -> {
        AgroalDataSource pool =
            JtaContract.agroal(database, product == Product.AGROAL_XA ? xaClass : "");
        yield new TestPool(
            product == Product.AGROAL_JTA_WRAPPED ? DataSourceAround.unknown(pool) : pool,
            product == Product.AGROAL ? null : Manager.narayana(),
            pool);
      }
      case DBCP -> dbcp(new BasicDataSource(), address, null);
      case DBCP_JTA -> {
        BasicManagedDataSource pool = new BasicManagedDataSource();
        TransactionManager manager = new TransactionManagerImpl();
        pool.setTransactionManager(manager);
        yield dbcp(pool, address, Manager.of(manager));
      }
      case TOMCAT -> {
        var pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setDataSource(database.dataSource());
        pool.setInitialSize(1);
        pool.setMinIdle(1);
        pool.setMaxIdle(1);
        pool.setMaxActive(1);
        pool.setRollbackOnReturn(true);
        yield new TestPool(pool, null, () -> pool.close(true));
      }
      case DRUID -> {
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(address.url());
        pool.setUsername(address.user());
        pool.setPassword(address.password());
        pool.setMaxActive(1);
        yield new TestPool(pool, null, pool);
      }
      case ATOMIKOS -> atomikos(database);
    };
  }

  private static TestPool atomikos(Database database) throws Exception {
    UserTransactionManager manager = JtaReuseContract.startAtomikos();
    AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
    pool.setUniqueResourceName(UUID.randomUUID().toString());
    pool.setXaDataSource(JtaReuseContract.xaDataSource(database));
    pool.setLocalTransactionMode(true);
    pool.setMaxPoolSize(1);
    AutoCloseable closer =
        () -> {
          pool.close();
          manager.close();
        };
    return new TestPool(pool, Manager.of(manager), closer);
  }

  private static TestPool dbcp(
      BasicDataSource pool, Database.Address address, @Nullable Manager manager) {
    pool.setUrl(address.url());
    pool.setUsername(address.user());
    pool.setPassword(address.password());
    pool.setMaxTotal(1);
    return new TestPool(pool, manager, pool);
  }
}
