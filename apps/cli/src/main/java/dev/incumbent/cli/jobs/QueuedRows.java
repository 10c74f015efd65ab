package dev.incumbent.cli.jobs;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.error.FailureCode;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.jobs.QueuedRun;
import dev.incumbent.monitor.format.QueueOutput;
import dev.incumbent.output.Output;
import java.util.List;
import java.util.Optional;

/** What the commands do with the rows of one queued job. */
record QueuedRows(JobDatabase database, String job, Output output) {
  void printFailed(int limit) {
    int most = Math.min(limit, QueueInfo.MAX_COUNT);
    List<QueuedRun> rows = database.read(it -> it.queue().failed(job, most));
    rows.forEach(it -> output.answer(() -> QueueOutput.line(it), () -> QueueOutput.json(it)));
    if (rows.isEmpty()) {
      output.aside("queued job '" + job + "' has no failed rows. A success leaves no history");
    } else if (rows.size() == most) {
      output.aside("these are the first " + most + " by key, and there may be more");
    }
  }

  /** Without a key, retries all failed rows. */
  void run(Optional<String> key) {
    QueueInfo before = database.read(it -> it.queue().get(job));
    int rows =
        database.write(it ->
            key.isPresent() ? it.queue().runNow(job, key.get()) : it.queue().retryFailed(job));
    if (rows == 0 && key.isPresent()) {
      throw CommandFailedException.of(
          FailureCode.NOT_FOUND,
          "%s has no row that has failed or can start early. List the failed ones with 'incumbent jobs history %s'"
              .formatted(subject(key), job));
    }
    print(key, rows, "now due");
    if (before.paused()) {
      output.warn("no row starts until you run 'incumbent jobs resume " + job + "'");
    }
  }

  void cancel(String key, boolean onlyFailed) {
    QueueInfo _ = database.read(it -> it.queue().get(job));
    int rows =
        database.write(
            it -> onlyFailed ? it.queue().cancelFailed(job, key) : it.queue().cancel(job, key));
    print(Optional.of(key), rows, "cancelled");
  }

  private String subject(Optional<String> key) {
    return key.map(it -> "key " + QueueOutput.quote(it) + " of ").orElse("")
        + "queued job '%s'".formatted(job);
  }

  private void print(Optional<String> key, int rows, String state) {
    JsonObject object = new JsonObject();
    object.addProperty("job", job);
    object.addProperty("key", key.orElse(null));
    object.addProperty("rows", rows);
    object.addProperty("changed", rows > 0);
    output.answer(
        () ->
            "%s: %s %s %s".formatted(subject(key), rows, rows == 1 ? "row is" : "rows are", state),
        () -> object);
  }
}
