package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MariaDB's driver 3.5 logs every error of the server, so a healthy fence must cause none. */
@Tag("mariadb")
final class MariadbQuietLogTest {
  private final List<String> errors = new CopyOnWriteArrayList<>();

  /** The driver tells the server of a read-only connection only in its newer versions. */
  @ParameterizedTest
  @ValueSource(strings = {"READ ONLY", "READ WRITE"})
  void causesNoErrorAtARestartOrOnAReadOnlyConnection(String access) throws Exception {
    Database database = MysqlDatabase.mariadb();
    DataSource recorded =
        new DataSourceAround(database.dataSource()) {
          @Override
          Connection changed(Connection connection) throws SQLException {
            return (Connection) recording(Connection.class, connection, access);
          }
        };
    FencedScene scene = FencedScene.created(database, FencedDataSource.builder(recorded));
    scene.dataSource().create();
    scene.claim(5);
    List<String> read =
        scene.lead(
            5,
            () -> {
              try (Connection connection = scene.dataSource().getConnection()) {
                connection.setReadOnly(true);
                connection.setAutoCommit(false);
                List<String> values = UnnamedStatements.column(connection, "SELECT 1");
                connection.commit();
                return values;
              }
            });
    assertThat(read).containsExactly("1");
    scene.lead(5, () -> FencedDataSourceContract.insert(scene, "written", 5));
    assertThat(errors).isEmpty();
  }

  private Object recording(Class<?> type, Object target, String access) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (_, method, args) -> {
          try {
            Object result = method.invoke(target, args);
            if (method.getName().equals("setReadOnly") && args[0].equals(true)) {
              UnnamedStatements.execute((Connection) target, "SET SESSION TRANSACTION " + access);
            }
            return result instanceof Statement
                ? recording(method.getReturnType(), result, access)
                : result;
          } catch (InvocationTargetException e) {
            if (e.getCause() instanceof SQLException error && error.getErrorCode() > 0) {
              errors.add(error.getMessage());
            }
            throw e.getCause();
          }
        });
  }
}
