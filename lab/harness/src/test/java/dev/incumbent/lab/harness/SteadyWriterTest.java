package dev.incumbent.lab.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("lab")
class SteadyWriterTest {
  private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
  private final Semaphore writes = new Semaphore(0);
  private volatile boolean fails;
  private final SteadyWriter writer = SteadyWriter.begin(this::write, output::add);

  @AfterEach
  void stopWriter() {
    writer.rest();
    writes.release();
  }

  @Test
  void reportsFirstWriteThatStartedAfterTheGivenTime() throws InterruptedException {
    writes.release();
    awaitWritten();
    long after = System.nanoTime();
    writer.tellFirstAfter(after);

    writes.release(2);

    String[] fields = take().split(" ", -1);
    assertThat(fields[0]).isEqualTo("first");
    assertThat(Long.parseLong(fields[1])).isGreaterThanOrEqualTo(after);
    assertThat(Long.parseLong(fields[2])).isGreaterThanOrEqualTo(Long.parseLong(fields[1]));
  }

  @Test
  void reportsWriteAcknowledgedBeforeTheRequest() throws InterruptedException {
    writer.tellFirstAfter(0);
    writes.release();
    String first = take();

    writer.tellFirstAfter(0);

    assertThat(take()).isEqualTo(first);
  }

  @Test
  void keepsWritingWhileNothingIsAcknowledged() throws InterruptedException {
    writer.tellFirstAfter(0);
    fails = true;
    writes.release(3);
    awaitWritten();
    assertThat(output).isEmpty();

    fails = false;
    writes.release();

    assertThat(take()).startsWith("first ");
  }

  @Test
  void keepsOnlyRecentWrites() throws InterruptedException {
    writer.tellFirstAfter(0);
    writes.release();
    String first = take();
    writes.release(SteadyWriter.MAX_RECENT_WRITES + 1);
    awaitWritten();

    writer.tellFirstAfter(0);

    assertThat(take()).startsWith("first ").isNotEqualTo(first);
  }

  /** Waits until every permitted write has started. */
  private void awaitWritten() throws InterruptedException {
    long deadline = System.nanoTime() + 10_000_000_000L;
    while (writes.availablePermits() > 0 && System.nanoTime() < deadline) {
      Thread.sleep(1);
    }
    assertThat(writes.availablePermits()).isZero();
  }

  private void write() {
    writes.acquireUninterruptibly();
    if (fails) {
      throw new CompletionException(new IllegalStateException("nobody answers"));
    }
  }

  private String take() throws InterruptedException {
    String line = output.poll(10, TimeUnit.SECONDS);
    return line == null ? "nothing was told" : line;
  }
}
