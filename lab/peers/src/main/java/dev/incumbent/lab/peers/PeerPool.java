package dev.incumbent.lab.peers;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.lab.harness.JobWorkload;
import javax.sql.DataSource;

/** The connection pool of a scheduler's replica, with the same settings as Incumbent's. */
final class PeerPool {
  private PeerPool() {}

  static DataSource of(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(JobWorkload.POOL_SIZE);
    return pool;
  }
}
