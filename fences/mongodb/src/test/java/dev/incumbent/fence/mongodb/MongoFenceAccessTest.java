package dev.incumbent.fence.mongodb;

import static dev.incumbent.coordinators.mongodb.MongoServer.privilege;
import static dev.incumbent.fence.mongodb.FenceDocuments.COLLECTION;
import static dev.incumbent.fence.mongodb.MongoScope.SPACE;
import static dev.incumbent.fence.mongodb.MongoScope.claim;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.AutoEncryptionSettings;
import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.MongoClients;
import dev.incumbent.coordinators.mongodb.MongoServer;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logins, privileges and unsuitable servers. */
@Tag("mongodb")
class MongoFenceAccessTest {
  private final String database = MongoServer.newDatabase();
  private final Document least =
      privilege(database, COLLECTION, "find", "insert", "update", "remove");
  private final Document data = privilege(database, MongoScope.EFFECTS, "find", "insert");

  private MongoScope user(Document... privileges) throws IOException {
    return new MongoScope(MongoServer.shared().urlOfNewUser(database, privileges), database);
  }

  private static Step pauseALeader(MongoScope scope) throws InterruptedException {
    scope.fence.create(SPACE);
    scope.fence.claim(claim(1));
    scope.write(claim(1), "in time");
    return scope.beginWrite(claim(1), "late");
  }

  @Test
  void abortsAPausedHolderWithTheDocumentedPrivileges() throws Exception {
    try (MongoScope scope = user(least, data)) {
      Step paused = pauseALeader(scope);
      scope.open().claim(claim(2));
      assertThatThrownBy(paused::run).isInstanceOf(StaleTokenException.class);
      assertThat(scope.effects()).containsExactly("in time");
    }
  }

  @Test
  void abortsAnotherUsersTransactionOnlyWithKillAnySession() throws Exception {
    Document kill =
        new Document("resource", new Document("cluster", true))
            .append("actions", List.of("killAnySession"));
    try (MongoScope holder = user(least, data);
        MongoScope weak = user(least);
        MongoScope strong = user(least, kill)) {
      Step paused = pauseALeader(holder);
      weak.fence.rehearse();
      assertThatThrownBy(() -> weak.fence.claim(claim(2, Duration.ofSeconds(6))))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("grant killAnySession");

      strong.fence.claim(claim(3, Duration.ofSeconds(30)));
      assertThatThrownBy(paused::run).isInstanceOf(StaleTokenException.class);
      assertThat(holder.effects()).containsExactly("in time");
    }
  }

  /** Query analysis needs MongoDB Enterprise, but the list of allowed commands applies anyway. */
  @Test
  void writesAndAbortsThroughAClientWithAutomaticEncryption() throws Exception {
    String url =
        MongoServer.shared()
            .urlOfNewUser(database, least, data, privilege(database, "", "listCollections"));
    AutoEncryptionSettings encryption =
        AutoEncryptionSettings.builder()
            .keyVaultNamespace(database + ".keys")
            .kmsProviders(Map.of("local", Map.of("key", new byte[96])))
            .bypassQueryAnalysis(true)
            .build();
    MongoClientSettings settings =
        MongoClientSettings.builder()
            .applyConnectionString(new ConnectionString(url))
            .autoEncryptionSettings(encryption)
            .build();
    try (MongoScope encrypting = new MongoScope(MongoClients.create(settings), database);
        MongoScope plain = new MongoScope(url, database)) {
      Step first = pauseALeader(encrypting);
      plain.fence.claim(claim(2));
      assertThatThrownBy(first::run).isInstanceOf(StaleTokenException.class);
      Step second = plain.beginWrite(claim(2), "late");
      encrypting.fence.claim(claim(3));
      assertThatThrownBy(second::run).isInstanceOf(StaleTokenException.class);
      assertThat(encrypting.effects()).containsExactly("in time");
    }
  }

  @Test
  void namesTheMissingPrivileges() throws Exception {
    try (MongoScope owner = user(least);
        MongoScope reader = user(privilege(database, COLLECTION, "find"))) {
      owner.fence.create(SPACE);
      owner.fence.claim(claim(1));
      assertThat(reader.fence.findState()).isPresent();
      String remedy = "find, insert, update and remove on the collection " + database;
      assertRejected(() -> reader.fence.claim(claim(2)), remedy);
      assertRejected(() -> reader.write(claim(1), "denied"), remedy);
    }
  }

  @Test
  void reportsAWrongPassword() throws Exception {
    String url = MongoServer.shared().url().replace(MongoServer.PASSWORD, "mistyped");
    assertRejectsEverything(url, "the login was rejected");
    try (MongoScope scope = new MongoScope(url, database)) {
      assertThatThrownBy(() -> scope.open().rehearse())
          .matches(it -> RefusedLogin.isCauseOf(((IncumbentException) it).failure()));
    }
  }

  @Test
  void rejectsAStandaloneServer() throws Exception {
    MongoServer standalone = MongoServer.standalone();
    try {
      assertRejectsEverything(standalone.url(), "Start mongod with --replSet");
    } finally {
      standalone.stop();
    }
  }

  private void assertRejectsEverything(String url, String cause) {
    try (MongoScope scope = new MongoScope(url, database)) {
      assertRejected(() -> scope.fence.create(SPACE), cause);
      assertRejected(scope.fence::rehearse, cause);
      assertRejected(() -> scope.fence.claim(claim(1)), cause);
      assertRejected(() -> scope.write(claim(1), "denied"), cause);
    }
  }

  private static void assertRejected(Step step, String cause) {
    assertThatThrownBy(step::run)
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(cause)
        .hasMessageNotContainingAny("mistyped", MongoServer.PASSWORD);
  }
}
