package dev.incumbent.cli.command;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.fence.FenceMigration;
import dev.incumbent.spi.Coordinators;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schema}: prints the SQL that prepares a database for elections, fences or the queue. */
@Command(
    name = "schema",
    description = {
      "Prints the SQL that creates the election tables.",
      "These statements also run automatically if the tables are missing. This command "
          + "does not connect to the database."
    })
public final class SchemaCommand implements Runnable {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "URI",
      description =
          "The type of database, such as jdbc:postgresql:, jdbc:h2: or jdbc:sqlite:. "
              + "Default: the coordinator's URI.")
  private @Nullable String uri;

  @Option(names = "--fence", description = "Print the SQL for the fence's table instead.")
  private boolean fence;

  @Option(names = "--queue", description = "Print the SQL for the table of queued jobs instead.")
  private boolean queue;

  private final GlobalOptions options;

  public SchemaCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    String target = uri == null ? options.coordinatorUri() : uri;
    List<String> statements =
        new ArrayList<>(fence || queue ? List.of() : Coordinators.schema(target));
    if (fence) {
      statements.addAll(FenceMigration.statements("fence", target));
    }
    if (queue) {
      statements.addAll(FenceMigration.statements("queue", target));
    }
    if (statements.isEmpty()) {
      options.output().note("this coordinator requires no schema");
    }
    for (String statement : statements) {
      options.output().answer(() -> statement + ";", () -> object(statement));
    }
  }

  private static JsonObject object(String statement) {
    JsonObject object = new JsonObject();
    object.addProperty("statement", statement);
    return object;
  }
}
