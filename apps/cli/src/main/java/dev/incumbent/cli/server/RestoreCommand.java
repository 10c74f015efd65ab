package dev.incumbent.cli.server;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.output.TokensLeft;
import dev.incumbent.cluster.node.Restore;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.fencing.FencingToken;
import java.nio.file.Path;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code restore}: prepares a new node's data directory from a backup. */
@Command(
    name = "restore",
    description = {
      "Restores a backup into the data directory of a new node.",
      "Restore the same file on every node, then start all nodes with 'server --bootstrap'.",
      "The new cluster has the backup's cluster id and no sessions, and raises every "
          + "counter by 2^32.",
      "It grants no leadership until the maximum TTL has passed. An existing cluster is "
          + "never overwritten."
    },
    footer = "Before you restore, make sure that every node of the old cluster has stopped.")
public final class RestoreCommand implements Runnable {
  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "A file written by 'incumbent backup', or - for stdin.")
  private Path file = Path.of("");

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description =
          "The data directory of a node that does not belong to a cluster. Created if it "
              + "does not exist.")
  private Path data = Path.of("");

  private final GlobalOptions options;

  public RestoreCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    Path source = file.toString().equals("-") ? Path.of("/dev/stdin") : file;
    Restore.Summary summary = Restore.prepare(source, data);
    options.output().answer(() -> text(summary), () -> object(summary));
    if (tokensLeft(summary) < FencingToken.FEW) {
      options.output().warn("in the restored cluster, " + TokensLeft.warning(tokensLeft(summary)));
    }
  }

  /** The number of tokens left after the counter is raised. */
  private static long tokensLeft(Restore.Summary summary) {
    return Math.max(0, FencingToken.left(summary.lastToken()) - Backup.RAISE);
  }

  private String text(Restore.Summary summary) {
    return data
        + ": restored from a backup of cluster "
        + summary.cluster()
        + " taken at "
        + Instant.ofEpochMilli(summary.madeAtMillis())
        + " (log index "
        + summary.index()
        + ", "
        + summary.elections()
        + " elections, last token "
        + summary.lastToken()
        + ")";
  }

  private JsonObject object(Restore.Summary summary) {
    JsonObject object = new JsonObject();
    object.addProperty("data", data.toString());
    object.addProperty("cluster", summary.cluster());
    object.addProperty("madeAtMillis", summary.madeAtMillis());
    object.addProperty("index", summary.index());
    object.addProperty("elections", summary.elections());
    object.addProperty("sessions", summary.sessions());
    object.addProperty("lastToken", summary.lastToken());
    object.addProperty("tokensLeft", tokensLeft(summary));
    return object;
  }
}
