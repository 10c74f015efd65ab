package dev.incumbent.cli.fence;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.NodeReport;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code fence move}: makes a fence accept the tokens of another election or coordinator (S-1). */
@Command(
    name = "move",
    description = {
      "Moves a fence in a SQL database to another election or coordinator.",
      "The fence then accepts only that election's tokens, above a floor that is higher "
          + "than every earlier token."
    },
    footer = "The database password is read from $" + DriverDataSource.PASSWORD + "[_FILE].")
public final class FenceMoveCommand implements Runnable {
  @Option(
      names = "--url",
      required = true,
      paramLabel = "JDBC-URL",
      description = "The database's JDBC URL, in any form that --coordinator accepts.")
  private String url = "";

  @Option(names = "--user", paramLabel = "NAME", description = "The database user.")
  private @Nullable String user;

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      description = "The schema of the fence's table. Default: the connection's current schema.")
  private @Nullable String schema;

  @Option(
      names = "--scope",
      required = true,
      paramLabel = "SCOPE",
      description = "The scope of the fence to move.")
  private String scope = "";

  @Option(
      names = "--to-election",
      required = true,
      paramLabel = "ELECTION",
      description = "The election whose tokens the fence should accept.")
  private String election = "";

  @Option(
      names = "--to-cluster",
      paramLabel = "ID",
      description = "The cluster id of that election. Default: the id that --coordinator reports.")
  private @Nullable String cluster;

  @Option(
      names = "--floor",
      paramLabel = "N",
      description = "The new floor. Default: the fence's high-water token plus 1.")
  private @Nullable Long floor;

  private final GlobalOptions options;

  public FenceMoveCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    ElectionName name = new ElectionName(election);
    OptionalLong wanted = floor == null ? OptionalLong.empty() : OptionalLong.of(floor);
    DriverDataSource database =
        DriverDataSource.of(url, Optional.ofNullable(user), options.surroundings().environment());
    JdbcFenceConfig.Builder config = JdbcFenceConfig.of(database, scope, "fence");
    Optional.ofNullable(schema).ifPresent(config::schema);
    JdbcFence fence = JdbcFence.of(config.build());
    TokenSpace to = cluster == null ? spaceOf(name) : new TokenSpace(cluster, name);
    Duration timeout = options.givenTimeout().orElse(GlobalOptions.DEFAULT_TIMEOUT);
    try {
      long set = fence.move(to, wanted, timeout);
      options.output().answer(() -> text(to, set), () -> object(to, set));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The coordinator's token space, with the name under which it stores or will store the election.
   */
  private TokenSpace spaceOf(ElectionName name) {
    try (Coordinator coordinator = options.connect()) {
      String id =
          ClusterId.find(coordinator)
              .orElseThrow(
                  () ->
                      Failure.of(
                              FailureCode.UNAVAILABLE,
                              "no node of the coordinator reported its cluster id: pass "
                                  + "--to-cluster")
                          .toException());
      ElectionName stored =
          Waiting.on(coordinator.elections().find(name, Freshness.STALE))
              .value()
              .map(it -> it.view().election())
              .orElse(name.composed());
      return new TokenSpace(id, stored);
    }
  }

  private String text(TokenSpace to, long set) {
    return "fence scope '" + scope + "' now accepts the tokens of " + to + " above " + set;
  }

  private JsonObject object(TokenSpace to, long set) {
    JsonObject object = new JsonObject();
    object.addProperty("scope", scope);
    object.addProperty("cluster", to.cluster());
    object.addProperty("election", to.election().value());
    object.addProperty("floor", set);
    return object;
  }

  /** The id of a coordinator's cluster, which its tokens belong to. */
  public static final class ClusterId {
    private ClusterId() {}

    /** As its nodes have told this client by now; empty if none has. */
    public static Optional<String> find(Coordinator coordinator) {
      return coordinator.nodes().stream()
          .map(NodeReport::view)
          .flatMap(view -> view.stream().map(it -> it.cluster()))
          .filter(id -> !id.isEmpty())
          .findFirst();
    }
  }
}
