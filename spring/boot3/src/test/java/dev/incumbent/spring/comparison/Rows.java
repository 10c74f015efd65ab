package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The shop's tables, as another client of the database sees them. */
final class Rows implements AutoCloseable {
  private static final String RESET =
      """
      DELETE FROM line; DELETE FROM purchase_items; DELETE FROM purchase; DELETE FROM ticket;
      DELETE FROM profile_tags; DELETE FROM profile_labels; DELETE FROM profile_steps;
      DELETE FROM avatar; DELETE FROM coupon; DELETE FROM customer_addresses;
      DELETE FROM profile_phones; DELETE FROM profile_friends; DELETE FROM profile;
      DELETE FROM customer; DELETE FROM card; DELETE FROM payment;
      INSERT INTO customer (id, total) VALUES (1, 0), (2, 0);
      INSERT INTO customer_addresses (customer_id, city, street) VALUES (1, 'a', 'a');
      INSERT INTO purchase (id, paid, mailed, amount, city, street, customer_id)
        VALUES (1, false, false, 0, 'a', 'a', 1);
      INSERT INTO purchase_items (purchase_id, items) VALUES (1, 'a');
      INSERT INTO line (name, amount, purchase_id) VALUES ('x', 0, 1);
      INSERT INTO ticket (id, version, paid, mailed, amount) VALUES (1, 0, false, false, 0);
      INSERT INTO coupon (id, deleted, mailed) VALUES (1, false, false);
      INSERT INTO payment (id, tenant, amount) VALUES (1, 'a', 0); INSERT INTO card (id) VALUES (1);
      INSERT INTO profile (id, visits, biography, motto, settings, extras, converted, email)
        VALUES (1, 0, lo_from_bytea(0, 'a'), 'a', '{"colour": "a"}', '{}', 'a', 'a')\
      """;

  /** Leaves out what may differ: generated ids, and the number of updates. */
  private static final String VALUES =
      """
      SELECT prefix || key || '=' || value FROM (
        SELECT '' AS prefix, to_jsonb(t) AS columns FROM purchase t WHERE id = 1
        UNION ALL SELECT 'customer.', to_jsonb(t) FROM customer t WHERE id = 1
        UNION ALL SELECT 'ticket.', to_jsonb(t) - 'version' FROM ticket t
        UNION ALL SELECT 'coupon.', to_jsonb(t) FROM coupon t
        UNION ALL SELECT 'card.', to_jsonb(p) || to_jsonb(c) FROM payment p, card c
        UNION ALL SELECT 'profile.', to_jsonb(t) - 'biography' FROM profile t
      ) entities, jsonb_each_text(columns) WHERE value IS NOT NULL
      UNION ALL SELECT 'biography=' || encode(lo_get(biography), 'escape') FROM profile
      UNION ALL SELECT 'orders=' || count(*) FROM purchase
      UNION ALL SELECT concat('lines=', string_agg(name || amount, ',' ORDER BY name)) FROM line
      UNION ALL SELECT concat('items=', string_agg(items, ',' ORDER BY items)) FROM purchase_items
      UNION ALL SELECT 'avatars=' || count(*) FROM avatar
      UNION ALL SELECT 'addresses=' || count(*) FROM customer_addresses
      UNION ALL SELECT 'address=' || city FROM customer_addresses
      UNION ALL SELECT 'tag=' || t FROM profile_tags t
      UNION ALL SELECT 'label=' || t FROM profile_labels t
      UNION ALL SELECT 'step=' || t FROM profile_steps t
      UNION ALL SELECT 'phone=' || t FROM profile_phones t
      UNION ALL SELECT 'friend=' || t FROM profile_friends t\
      """;

  private final SingleConnectionDataSource connection;
  private final JdbcTemplate jdbc;
  private List<String> initial = List.of();

  Rows(String url) {
    connection = new SingleConnectionDataSource(url, true);
    jdbc = new JdbcTemplate(connection);
  }

  void execute(String sql) {
    jdbc.execute(sql);
  }

  /** Stores a successor's token, and returns an action that restores the leader's. */
  Runnable replaceLeader(String election) {
    String sql = "UPDATE incumbent_fence SET token = token + ? WHERE scope = ?";
    assertThat(jdbc.update(sql, 1, election)).isOne();
    return () -> jdbc.update(sql, -1, election);
  }

  /** Rejects the leader's writes until the result is run, but does not end its leadership. */
  Runnable moveFence(String election) {
    String sql = "UPDATE incumbent_fence SET cluster_id = ";
    assertThat(jdbc.update(sql + "'_' || cluster_id WHERE scope = ?", election)).isOne();
    return () -> jdbc.update(sql + "substr(cluster_id, 2) WHERE scope = ?", election);
  }

  void reset() {
    execute(RESET);
    if (initial.isEmpty()) {
      initial = changes();
    }
  }

  void addOrders(int last) {
    jdbc.update(
        "INSERT INTO purchase (id, paid, mailed, amount, customer_id)"
            + " SELECT i, false, false, 0, 1 FROM generate_series(2, ?) i",
        last);
  }

  /** Returns the values that differ from the initial ones, such as {@code paid=true}. */
  List<String> changes() {
    return jdbc.query(VALUES, _ -> {}, (row, _) -> row.getString(1)).stream()
        .filter(it -> !initial.contains(it))
        .sorted()
        .toList();
  }

  @Override
  public void close() {
    connection.destroy();
  }
}
