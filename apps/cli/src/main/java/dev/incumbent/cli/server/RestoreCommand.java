package dev.incumbent.cli.server;

import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.output.TokensLeft;
import dev.incumbent.cluster.node.Restore;
import dev.incumbent.core.machine.Backup;
import dev.incumbent.fencing.FencingToken;
import java.nio.file.Path;
import java.time.Duration;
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
          + "counter by at least 2^32.",
      "The offset grows with the nodes' wall clocks, so that a later restore starts above an "
          + "earlier one. Check the clocks first.",
      "It grants no leadership until the maximum TTL has passed. An existing cluster is "
          + "never overwritten."
    },
    footer = "Before you restore, make sure that every node of the old cluster has stopped.")
public final class RestoreCommand implements Runnable {
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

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
    long now = System.currentTimeMillis();
    long tokensLeft = tokensLeft(summary, now);
    options.output().answer(() -> text(summary), () -> object(summary, tokensLeft));
    if (now < summary.madeAtMillis() - CLOCK_TOLERANCE.toMillis()) {
      options
          .output()
          .warn(
              "the backup was taken later than this machine's clock, which shows "
                  + Instant.ofEpochMilli(now)
                  + ". If the clock is wrong, set it before you start the node: otherwise the"
                  + " tokens of an earlier restore can be granted again");
    }
    if (tokensLeft < FencingToken.FEW) {
      options.output().warn("in the restored cluster, " + TokensLeft.warning(tokensLeft));
    }
  }

  /** The number of tokens left if the cluster is formed now. */
  private static long tokensLeft(Restore.Summary summary, long nowMillis) {
    long offset = Backup.offset(summary.lastToken(), summary.madeAtMillis(), nowMillis);
    return Math.max(0, FencingToken.left(summary.lastToken()) - offset);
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

  private JsonObject object(Restore.Summary summary, long tokensLeft) {
    JsonObject object = new JsonObject();
    object.addProperty("data", data.toString());
    object.addProperty("cluster", summary.cluster());
    object.addProperty("madeAtMillis", summary.madeAtMillis());
    object.addProperty("index", summary.index());
    object.addProperty("elections", summary.elections());
    object.addProperty("sessions", summary.sessions());
    object.addProperty("lastToken", summary.lastToken());
    object.addProperty("tokensLeft", tokensLeft);
    return object;
  }
}
