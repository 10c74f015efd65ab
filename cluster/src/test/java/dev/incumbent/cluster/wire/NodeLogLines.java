package dev.incumbent.cluster.wire;

import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Collects the log of every node in this process. A test finds its own lines by their ports. */
public final class NodeLogLines extends Handler implements AutoCloseable {
  private final Logger logger = Logger.getLogger("dev.incumbent.node");
  private final List<String> lines = new CopyOnWriteArrayList<>();

  public NodeLogLines() {
    logger.addHandler(this);
  }

  /** Waits for a line that has all these parts. */
  public void await(String... parts) {
    Await.until(
        () -> List.of(parts) + " in " + lines,
        () -> lines.stream().anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
  }

  @Override
  public void publish(LogRecord line) {
    lines.add(line.getLevel() + " " + line.getMessage());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {
    logger.removeHandler(this);
  }
}
