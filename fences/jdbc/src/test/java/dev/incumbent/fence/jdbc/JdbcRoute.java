package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.Writer;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A JDBC method whose result may lead to the database.
 *
 * @param column of the table {@code reach}, for a getter
 */
record JdbcRoute(Class<?> owner, Method method, String column) {
  static final String UPDATE = "UPDATE reach SET n = n + 1";

  /** Every method that returns one of these is tried. */
  private static final Set<Class<?>> WRITABLE =
      Set.of(
          Connection.class,
          Statement.class,
          PreparedStatement.class,
          CallableStatement.class,
          ResultSet.class,
          DatabaseMetaData.class,
          Array.class,
          Blob.class,
          Clob.class,
          NClob.class,
          Ref.class,
          OutputStream.class,
          Writer.class,
          Object.class);

  /** Copies and descriptions, none of whose methods writes to the database. */
  private static final Set<String> VALUES =
      Set.of(
          ("String BigDecimal Date Time Timestamp URL Map Properties InputStream Reader Logger"
                  + " PrintWriter SQLWarning RowId RowIdLifetime Savepoint SQLXML Struct"
                  + " ResultSetMetaData ParameterMetaData ShardingKeyBuilder byte[] int[] long[]")
              .split(" "));

  /** A data source unwraps to its pool (S-3), and has no builder. No driver implements Ref. */
  private static final Set<String> EXEMPT =
      Set.of("DataSource.unwrap", "DataSource.createConnectionBuilder", "Ref.getObject");

  /** Walks the interfaces from {@link DataSource}, and fails at a method that is not classified. */
  static List<JdbcRoute> all() {
    List<JdbcRoute> routes = new ArrayList<>();
    List<Class<?>> owners = new ArrayList<>(List.of(DataSource.class));
    for (int i = 0; i < owners.size(); i++) {
      Class<?> owner = owners.get(i);
      for (Method method : owner.getMethods()) {
        Class<?> type = method.getReturnType();
        if (type.isPrimitive()
            || VALUES.contains(type.getSimpleName())
            || EXEMPT.contains(new JdbcRoute(owner, method, "").name())) {
          continue;
        }
        assertThat(WRITABLE).as("the classification of %s", method).contains(type);
        if (type.isInterface() && !owners.contains(type)) {
          owners.add(type);
        }
        columns(method).forEach(column -> routes.add(new JdbcRoute(owner, method, column)));
      }
    }
    return routes;
  }

  private static List<String> columns(Method method) {
    return switch (method.getName()) {
      case "getObject" -> List.of("lob", "list", "cur");
      case "getArray" -> List.of("list");
      default -> List.of("lob");
    };
  }

  String name() {
    return owner.getSimpleName() + "." + method.getName();
  }

  /** Calls the method on an object of this connection. */
  @Nullable Object follow(Database database, DataSource source, Connection connection)
      throws Exception {
    Object receiver = owner == DataSource.class ? source : receiver(database, connection);
    Object[] arguments = new Object[method.getParameterCount()];
    Arrays.setAll(arguments, i -> argument(database, method.getParameterTypes()[i], i));
    try {
      return method.invoke(receiver, arguments);
    } catch (InvocationTargetException e) {
      throw (Exception) e.getCause();
    }
  }

  private Object receiver(Database database, Connection connection) throws SQLException {
    return switch (owner.getSimpleName()) {
      case "Connection" -> connection;
      case "DatabaseMetaData" -> connection.getMetaData();
      case "Statement" -> {
        Statement statement = connection.createStatement();
        statement.execute(query(), Statement.RETURN_GENERATED_KEYS);
        yield statement;
      }
      case "PreparedStatement" ->
          executed(connection.prepareStatement(query(), Statement.RETURN_GENERATED_KEYS));
      case "CallableStatement" -> executed(call(database, connection));
      case "ResultSet" -> row(connection);
      case "Array" -> connection.createArrayOf("float", new Float[] {1f});
      case "Blob" -> row(connection).getBlob(1);
      case "Clob" -> row(connection).getClob(1);
      case "NClob" -> row(connection).getNClob(1);
      default -> throw new AssertionError("No example of " + owner);
    };
  }

  private CallableStatement call(Database database, Connection connection) throws SQLException {
    if (method.getDeclaringClass() != CallableStatement.class) {
      return connection.prepareCall(
          database instanceof MysqlDatabase ? "{call reach_rows()}" : query());
    }
    CallableStatement call = connection.prepareCall("{? = call reach_" + column + "()}");
    int type =
        Map.of("lob", Types.BIGINT, "list", Types.ARRAY, "cur", Types.REF_CURSOR).get(column);
    call.registerOutParameter(1, database instanceof MysqlDatabase ? Types.BLOB : type);
    return call;
  }

  private static Statement executed(PreparedStatement statement) throws SQLException {
    statement.execute();
    return statement;
  }

  private ResultSet row(Connection connection) throws SQLException {
    ResultSet row =
        connection
            .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
            .executeQuery(query());
    row.next();
    return row;
  }

  private String query() {
    return "SELECT "
        + (column.equals("cur") ? "reach_cur() AS cur" : column)
        + ", id, n FROM reach";
  }

  private @Nullable Object argument(Database database, Class<?> type, int index) {
    String name = method.getName();
    if (owner == DataSource.class) {
      return index == 0 ? database.address().user() : database.address().password();
    }
    int options = method.getParameterCount() - (name.startsWith("prepare") ? 1 : 0);
    return switch (type.getSimpleName()) {
      case "int" ->
          owner == Connection.class && options > 1
              ? List.of(
                      ResultSet.TYPE_FORWARD_ONLY,
                      ResultSet.CONCUR_READ_ONLY,
                      ResultSet.HOLD_CURSORS_OVER_COMMIT)
                  .get(index + options - method.getParameterCount())
              : 1;
      case "long" -> 1L;
      case "boolean" -> true;
      case "Map" -> Map.of();
      case "int[]", "String[]" -> null;
      case "Object[]" -> new Float[] {1f};
      case "Class" ->
          name.equals("unwrap")
              ? owner
              : Map.of("lob", Blob.class, "list", Array.class, "cur", ResultSet.class).get(column);
      case "String" -> text(index);
      default -> throw new AssertionError("No argument for " + method);
    };
  }

  private @Nullable String text(int index) {
    if (owner == DatabaseMetaData.class) {
      return index % 3 == 2 ? "reach" : null;
    }
    return switch (method.getName()) {
      case "prepareStatement" -> UPDATE;
      case "prepareCall" -> "{call reach_update()}";
      case "executeQuery" -> query();
      case "createArrayOf" -> "float";
      default -> column;
    };
  }
}
