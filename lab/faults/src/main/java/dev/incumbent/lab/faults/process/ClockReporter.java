package dev.incumbent.lab.faults.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Periodically reports this process's clock together with the kernel's uptime, which no fault
 * affects.
 */
record ClockReporter(RecorderChannel channel) {
  private static final Path KERNEL_UPTIME = Path.of("/proc/uptime");
  private static final long PAUSE_MILLIS = 200;

  /** Starts a thread that reports until the process exits. */
  void start() {
    Thread reporter = new Thread(this::reportLoop, "faults-clocks");
    reporter.setDaemon(true);
    reporter.start();
  }

  private void reportLoop() {
    try {
      while (true) {
        long kernelMillis = kernelMillis();
        long ownMillis = System.nanoTime() / 1_000_000;
        // Skip the sample if this thread was descheduled between the readings.
        if (kernelMillis() == kernelMillis) {
          channel.report("clock", ownMillis, kernelMillis);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static long kernelMillis() {
    try {
      String seconds = Files.readString(KERNEL_UPTIME).split(" ", 2)[0];
      return new BigDecimal(seconds).movePointRight(3).longValueExact();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
