package dev.incumbent.examples.kubernetes;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.spring.LeaderOnly;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Writes through the fence. Each row has its writer's token only to make a stale write visible. */
@Component
@Profile("database")
class PriceHistory {
  private final DataSource database;

  PriceHistory(DataSource database) {
    this.database = database;
  }

  @Scheduled(fixedDelay = 1_000)
  @LeaderOnly("shop-prices")
  public void record() throws SQLException {
    String sql = "INSERT INTO price_import (token) VALUES (?)";
    try (Connection connection = database.getConnection();
        PreparedStatement insert = connection.prepareStatement(sql)) {
      insert.setLong(1, CurrentLeadership.find().orElseThrow().token().value());
      insert.executeUpdate();
    }
  }
}
