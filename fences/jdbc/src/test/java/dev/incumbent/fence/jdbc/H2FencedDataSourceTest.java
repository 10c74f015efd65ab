package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
final class H2FencedDataSourceTest extends FencedSessionsContract {
  @Override
  Database database() {
    return H2Database.INSTANCE;
  }

  /** The row by which elections make their own has gone with the others. */
  @Test
  void refusesClaimsOnceTheTableWasEmptied() throws Exception {
    JdbcDataSource memory = new JdbcDataSource();
    memory.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    FencedDataSource fenced = FencedDataSource.of(memory);
    fenced.create();
    fenced.fence().claim(Scene.claim(5));
    try (Connection connection = memory.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("DELETE FROM incumbent_fence");
    }
    assertThatThrownBy(() -> fenced.fence().claim(Scene.claim(6)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("all claims and writes are rejected");
  }

  @Test
  void namesTheReservedScopeToAnElectionThatWouldUseIt() throws Exception {
    FencedDataSource fenced = FencedScene.created(database()).dataSource();
    TokenSpace space = new TokenSpace("cluster-1", new ElectionName("*"));
    Claim claim = new Claim(space, new FencingToken(5), Scene.grant(5), () -> Scene.PLENTY);
    JdbcFence own = JdbcFence.of(database().dataSource(), "*", "db");

    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> fenced.fence().claim(claim), () -> own.createScope(space))) {
      assertThatThrownBy(call)
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("'*' is reserved", "Rename the election")
          .hasMessageNotContaining("fence move");
    }
  }

  @Override
  String shortWait() {
    return "SET LOCK_TIMEOUT 100";
  }
}
