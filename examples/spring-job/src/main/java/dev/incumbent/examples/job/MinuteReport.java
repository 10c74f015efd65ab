package dev.incumbent.examples.job;

import dev.incumbent.spring.LeaderOnly;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Inserts one row per minute, unless the row already exists. */
@Component
public class MinuteReport {
  private final JdbcTemplate jdbc;

  /** The table is in {@code schema.sql}. */
  MinuteReport(JdbcTemplate jdbc) {
    this.jdbc = jdbc;
  }

  /** Reads and writes in one transaction, which the fence checks first. */
  @Scheduled(cron = "0 * * * * *")
  @LeaderOnly("minute-report")
  @Transactional
  public void write() {
    String minute = Instant.now().truncatedTo(ChronoUnit.MINUTES).toString();
    List<String> written =
        jdbc.queryForList("SELECT told_at FROM report WHERE told_at = ?", String.class, minute);
    if (written.isEmpty()) {
      long process = ProcessHandle.current().pid();
      jdbc.update("INSERT INTO report (told_at, process) VALUES (?, ?)", minute, process);
    }
  }
}
