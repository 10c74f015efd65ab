package dev.incumbent.lab.database;

import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.lab.database.Cell.Driver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** The applications of the cells that share a server. A cell that fails leaves the group. */
final class CellGroup implements AutoCloseable {
  /** The minute of L-7, and half as much again for a busy machine. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(90);

  private record Member(Cell cell, ThrowingConsumer<String> application, TcpProxy address) {
    Future<Void> send(String command) {
      CompletableFuture<Void> answer = new CompletableFuture<>();
      Runnable call =
          () -> {
            try {
              application.accept(command);
              answer.complete(null);
            } catch (Throwable e) {
              answer.completeExceptionally(e);
            }
          };
      Thread thread = new Thread(call, cell.name());
      thread.setContextClassLoader(application.getClass().getClassLoader());
      thread.setDaemon(true);
      thread.start();
      return answer;
    }

    /** Without its address, it cannot disturb the others. */
    void stop() {
      address.close();
      var _ = send("stop");
    }
  }

  private final Driver driver;
  private final Path directory;
  private final Map<Cell, Member> members = new LinkedHashMap<>();
  private final Map<Cell, String> failures = new LinkedHashMap<>();

  CellGroup(Driver driver, Path directory) {
    this.driver = driver;
    this.directory = directory;
  }

  @SuppressWarnings("unchecked")
  void launch(Cell cell, TcpProxy address) throws ReflectiveOperationException {
    ClassLoader loader =
        cell.pool() == Pool.AGROAL_2 ? AgroalTwoLoader.INSTANCE : getClass().getClassLoader();
    Object application =
        loader
            .loadClass(CellApplication.class.getName())
            .getConstructor(String.class, int.class)
            .newInstance(cell.name(), address.port());
    members.put(cell, new Member(cell, (ThrowingConsumer<String>) application, address));
  }

  /** Gives all cells a command, and waits until they have carried it out. */
  void require(String step, String command) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    Map<Cell, Future<Void>> answers = new LinkedHashMap<>();
    members.forEach((cell, member) -> answers.put(cell, member.send(command)));
    String what = step + ", " + command + ": ";
    for (Cell cell : answers.keySet()) {
      try {
        long leftNanos = startNanos + ANSWER_WITHIN.toNanos() - System.nanoTime();
        answers.get(cell).get(leftNanos, TimeUnit.NANOSECONDS);
      } catch (ExecutionException e) {
        e.getCause().printStackTrace();
        fail(cell, what + e.getCause());
      } catch (TimeoutException _) {
        fail(
            cell,
            what + "not within " + ANSWER_WITHIN.toSeconds() + " s; see " + dumpThreads(cell));
      }
    }
    print(
        driver.title
            + ": "
            + what
            + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds()
            + " s");
  }

  private Path dumpThreads(Cell cell) throws IOException {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach((thread, stack) -> {
          text.append('\n').append(thread.getName()).append('\n');
          List.of(stack).forEach(frame -> text.append("  ").append(frame).append('\n'));
        });
    return Files.writeString(directory.resolve(cell.name() + ".threads"), text);
  }

  /** For a failure that no single cell can be blamed for. */
  void failAll(String failure) {
    List.copyOf(members.keySet()).forEach(cell -> fail(cell, failure));
  }

  private void fail(Cell cell, String failure) {
    members.remove(cell).stop();
    failures.put(cell, failure);
    print(cell.name() + " FAILED at " + failure);
  }

  private static void print(String line) {
    System.out.println(Instant.now() + " " + line);
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  Map<Cell, String> failures() {
    return Map.copyOf(failures);
  }

  @Override
  public void close() {
    members.values().forEach(Member::stop);
  }
}
