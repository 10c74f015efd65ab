package dev.incumbent.fence.mongodb;

import static dev.incumbent.fence.mongodb.MongoScope.EFFECTS;
import static dev.incumbent.fence.mongodb.MongoScope.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.data.mongodb.MongoTransactionManager;
import org.springframework.data.mongodb.core.MongoTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A {@code MongoTemplate} on the fenced client. */
@Tag("mongodb")
final class SpringDataTest {
  private MongoScope scope;
  private MongoTemplate template;

  @BeforeEach
  void open() throws Exception {
    scope = MongoScope.create();
    scope.fence.claim(claim(1));
    template = new MongoTemplate(scope.fence.client(), scope.database);
  }

  @AfterEach
  void close() {
    scope.close();
  }

  private void insert(String effect) {
    template.insert(new Document("effect", effect), EFFECTS);
  }

  @Test
  void keepsSpringsOwnTransactionsWithoutALeadership() {
    TransactionTemplate transactions =
        new TransactionTemplate(new MongoTransactionManager(template.getMongoDatabaseFactory()));

    transactions.executeWithoutResult(_ -> insert("committed"));
    transactions.executeWithoutResult(status -> {
      insert("rolled back");
      status.setRollbackOnly();
    });

    assertThat(scope.effects()).containsExactly("committed");
  }

  @Test
  void s3_storesOnlyTheCurrentLeadersWrite() {
    scope.transaction(claim(1), _ -> insert("current"));

    assertThatThrownBy(() ->
            scope.transaction(
                claim(1),
                _ -> {
                  assertThatCode(() -> scope.fence.claim(claim(2))).doesNotThrowAnyException();
                  insert("late");
                }))
        .hasStackTraceContaining(StaleTokenException.class.getName());
    assertThat(scope.effects()).containsExactly("current");
  }
}
