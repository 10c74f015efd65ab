package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
final class PostgresLostQueryTest extends LostQueryContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  String createFunction(String name, String statement) {
    return "CREATE FUNCTION %s() RETURNS int LANGUAGE sql AS $$ %s RETURNING 1 $$"
        .formatted(name, statement);
  }

  /** As pgjdbc 42.7.7 does with {@code autosave=always&cleanupSavepoints=true}. */
  @Test
  void s3_noticesThatADriversSavepointHasUndoneTheReadOnlyMode() throws Exception {
    try (Connection connection = database().dataSource().getConnection()) {
      connection.setAutoCommit(false);
      UnnamedStatements.execute(connection, "SAVEPOINT auto");
      InvocationHandler autosave =
          (_, method, args) -> {
            if (method.getName().equals("createStatement")) {
              UnnamedStatements.execute(connection, "RELEASE auto; SAVEPOINT auto");
            }
            return method.invoke(connection, args);
          };
      Class<?>[] type = {Connection.class};
      var driver = (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), type, autosave);

      assertThat(SqlDialect.POSTGRESQL.dialect().tryMakeReadOnly(driver)).isFalse();
    }
  }
}
