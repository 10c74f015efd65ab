package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import java.sql.Connection;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * HikariCP does not know H2's error for a session that a claim has terminated, and never validates
 * a connection that is in constant use. The pool has one connection.
 */
@Tag("h2")
final class H2AbortedSessionTest {
  private final HikariDataSource pool = new HikariDataSource();
  private final TokenSpace space =
      new TokenSpace("cluster-1", new ElectionName("nightly " + UUID.randomUUID()));
  private DataSource direct;

  private void open(boolean embedded) throws Exception {
    String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    direct =
        (embedded ? new Database.Address(url, "sa", "") : H2Database.INSTANCE.address())
            .dataSource();
    pool.setDataSource(direct);
    pool.setMaximumPoolSize(1);
    FencedDataSource.of(direct).create();
  }

  @AfterEach
  void close() {
    pool.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replacesTheConnectionOfAHolderThatOnlyClosesIt(boolean embedded) throws Exception {
    open(embedded);
    var fenced = FencedDataSource.builder(pool).claimsThrough(direct).build();
    fenced.fence().claim(claim(5));
    Connection held =
        CurrentLeadership.call(new TestLeadership(Scene.writer(claim(5))), fenced::getConnection);
    held.setAutoCommit(false);
    held.createStatement().execute("SELECT 1");

    fenced.fence().claim(claim(6));
    var _ = catchThrowable(held::close);

    assertThat(session(pool)).isPositive();
  }

  /** A claim can terminate a holder's session just after its commit. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replacesAnIdleConnectionAfterOneFailedQuery(boolean embedded) throws Exception {
    open(embedded);
    var fenced = FencedDataSource.of(pool);
    fenced.fence().claim(claim(5));
    int aborted = abortIdleSession();

    var _ = catchThrowable(() -> session(fenced));

    assertThat(session(pool)).isNotEqualTo(aborted);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replacesAnIdleConnectionAfterOneFailedClaim(boolean embedded) throws Exception {
    open(embedded);
    var fenced = FencedDataSource.of(pool);
    fenced.fence().claim(claim(5));
    int aborted = abortIdleSession();

    var _ = catchThrowable(() -> fenced.fence().claim(claim(6)));

    assertThat(session(pool)).isNotEqualTo(aborted);
  }

  private int abortIdleSession() {
    int session = session(pool);
    new JdbcTemplate(direct).execute(H2Database.INSTANCE.endSession(session));
    return session;
  }

  private Claim claim(long token) {
    return new Claim(space, new FencingToken(token), Scene.grant(token), () -> Scene.PLENTY);
  }

  private static int session(DataSource source) {
    return new JdbcTemplate(source).queryForObject("SELECT SESSION_ID()", Integer.class);
  }
}
