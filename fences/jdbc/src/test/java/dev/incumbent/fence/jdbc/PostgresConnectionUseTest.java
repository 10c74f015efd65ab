package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.internal.claims.ClaimSurvey;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

@Tag("postgresql")
final class PostgresConnectionUseTest extends ConnectionUseContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Test
  void runsCopyVacuumAndACommittingProcedureOnlyInsideTheOptOut() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    database().run("CREATE OR REPLACE PROCEDURE commits() LANGUAGE plpgsql AS 'BEGIN COMMIT; END'");
    try (Connection connection = scene.dataSource().getConnection()) {
      for (String command :
          List.of("VACUUM ledger", "DROP DATABASE IF EXISTS absent", "CALL commits()")) {
        Callable<Boolean> work = () -> connection.createStatement().execute(command);
        assertThatThrownBy(() -> scene.lead(5, work))
            .hasMessageContaining("@Unfenced")
            .isInstanceOfSatisfying(
                SQLException.class, e -> assertThat(e.getSQLState()).isIn("25001", "2D000"));
        scene.lead(5, () -> FencedDataSource.withoutFence(work));
      }
      StringReader row = new StringReader(scene.ledger().scope() + "\tcopied\t5\n");
      Callable<Long> copy =
          () -> ((PGConnection) connection).getCopyAPI().copyIn("COPY ledger FROM STDIN", row);
      assertThatThrownBy(() -> scene.lead(5, copy))
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("withoutFence", "@Unfenced");
      scene.lead(5, () -> FencedDataSource.withoutFence(copy));
    }
    assertThat(scene.entries()).containsExactly("copied");
  }

  @Test
  void warnsOnceOfTheTableInAnotherSchemaUnlessOneWasNamed() throws Exception {
    database().run("CREATE DATABASE twice");
    String url = database().address().url().replaceFirst("/postgres$", "/twice");
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(ClaimSurvey.class.getName());
    log.setFilter(
        it -> !it.getMessage().contains("schema rival.") || !warnings.add(it.getMessage()));
    try {
      claimTwice(builder(url).schema("rival"), 1);
      claimTwice(builder(url).schema("public"), 1);
      claimTwice(builder(url + "?currentSchema=public"), 3);
      assertThat(warnings).isEmpty();
      claimTwice(builder(url), 5);
      assertThat(warnings).singleElement().asString().contains("in schema public,");
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  void s3_createsNoSecondTableUnlessItsSchemaIsNamed() throws Exception {
    database().run("CREATE DATABASE moved");
    String url = database().address().url().replaceFirst("/postgres$", "/moved");
    builder(url).build().create();
    try (Connection connection = builder(url).build().getConnection()) {
      UnnamedStatements.execute(connection, "CREATE SCHEMA shop");
      String schemas = "SELECT schemaname FROM pg_tables WHERE tablename = 'incumbent_fence'";

      assertThatThrownBy(builder(url + "?currentSchema=shop").build()::create)
          .hasMessageContainingAll("\"public\" to share", "incumbent.schema");
      builder(url + "?currentSchema=shop,public").build().create();
      assertThat(UnnamedStatements.column(connection, schemas)).containsExactly("public");

      builder(url).schema("shop").build().create();
      builder(url + "?currentSchema=shop").build().create();
      assertThat(UnnamedStatements.column(connection, schemas)).hasSize(2);
    }
  }

  private static FencedDataSource.Builder builder(String url) {
    return FencedDataSource.builder(new Database.Address(url, "postgres", "postgres").dataSource());
  }

  private static void claimTwice(FencedDataSource.Builder builder, long token) throws Exception {
    FencedDataSource fenced = builder.build();
    fenced.create();
    fenced.fence().claim(Scene.claim(token));
    fenced.fence().claim(Scene.claim(token + 1));
  }
}
