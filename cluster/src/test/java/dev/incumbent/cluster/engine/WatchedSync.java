package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.folder.DirectorySync;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory sync that can be held up or made to fail, and that remembers which names each
 * directory had when it was last synced: what a power loss would leave.
 */
final class WatchedSync implements DirectorySync {

  private final Map<Path, Map<String, Object>> durable = new HashMap<>();
  private final Set<Path> forced = new HashSet<>();
  private boolean held;
  private boolean logHeld;
  private int logWaiting;
  private int logForced;
  private boolean logNamesHeld;
  private @Nullable Thread logThread;
  private boolean failing;
  private boolean lying;
  private int waiting;
  private int count;
  private volatile Duration directoryDelay = Duration.ZERO;

  @Override
  public void sync(Path directory) throws IOException {
    Map<String, Object> names = names(directory);
    pass(directory);
    sleep(directoryDelay);
    DirectorySync.system().sync(directory);
    remember(directory, names);
  }

  /** Makes each further sync of a directory take this much longer. */
  void delayDirectories(Duration each) {
    directoryDelay = each;
  }

  /** Ignores interrupts, as a sync does. */
  private static void sleep(Duration duration) {
    if (!duration.isZero()) {
      new CompletableFuture<Boolean>()
          .completeOnTimeout(true, duration.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private synchronized void pass(Path directory) throws IOException {
    waiting++;
    boolean ofLog = Thread.currentThread().equals(logThread);
    waitWhile(() -> held || (ofLog && logNamesHeld));
    waiting--;
    count++;
    if (failing) {
      throw new IOException("no sync of " + directory);
    }
  }

  @Override
  public void force(Path file) throws IOException {
    DirectorySync.system().force(file);
    synchronized (this) {
      forced.add(file);
    }
  }

  /** Whether the contents were synced apart from what the library does. */
  synchronized boolean isForced(Path file) {
    return forced.contains(file);
  }

  private synchronized void waitWhile(BooleanSupplier condition) {
    boolean interrupted = false;
    while (condition.getAsBoolean()) {
      try {
        wait();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized void beforeLogForced() {
    logThread = Thread.currentThread();
    logWaiting++;
    waitWhile(() -> logHeld);
    logWaiting--;
    logForced++;
  }

  /** As if the disk did not answer: from now on nothing that is written to the log is forced. */
  synchronized void holdLog() {
    logHeld = true;
  }

  /** From now on the names of new log files are not synced; those of others are. */
  synchronized void holdLogNames() {
    logNamesHeld = true;
  }

  synchronized int logForced() {
    return logForced;
  }

  synchronized boolean isLogWaiting() {
    return logWaiting > 0;
  }

  private synchronized void remember(Path directory, Map<String, Object> names) {
    if (!lying) {
      durable.put(directory, names);
    }
  }

  synchronized void hold() {
    held = true;
  }

  synchronized void release() {
    held = false;
    logHeld = false;
    logNamesHeld = false;
    notifyAll();
  }

  synchronized void fail() {
    failing = true;
  }

  /** From now on syncs are no syncs. */
  synchronized void lie() {
    lying = true;
  }

  synchronized int waiting() {
    return waiting;
  }

  synchronized int count() {
    return count;
  }

  /** Whether the file of this name would be there, and be this very file, after a power loss. */
  synchronized boolean isDurable(Path file) {
    Path directory = Objects.requireNonNull(file.getParent());
    Object key = durable.getOrDefault(directory, Map.of()).get(file.getFileName().toString());
    return key != null && key.equals(key(file));
  }

  private static Map<String, Object> names(Path directory) throws IOException {
    Map<String, Object> names = new HashMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      files.forEach(file -> names.put(file.getFileName().toString(), key(file)));
    }
    return names;
  }

  private static Object key(Path file) {
    try {
      return Files.getAttribute(file, "unix:ino");
    } catch (NoSuchFileException _) {
      // The log's thread renames and deletes files at any time, so checking first would not help.
      return "gone";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
