package dev.incumbent.examples.external;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Work that is correct only if one replica does it at a time. */
@Component
class Invoices {
  private final JdbcTemplate jdbc;

  Invoices(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  @Transactional
  public long issue() {
    long next = jdbc.queryForObject("SELECT coalesce(max(number), 0) + 1 FROM invoice", Long.class);
    jdbc.update("INSERT INTO invoice (number) VALUES (?)", next);
    return next;
  }
}
