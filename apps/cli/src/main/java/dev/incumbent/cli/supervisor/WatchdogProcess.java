package dev.incumbent.cli.supervisor;

import dev.incumbent.cli.ProcessText;
import java.io.Closeable;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The watchdog process, after its handshake.
 *
 * <p>It inherits this process's stdin, stdout and stderr for the command. It talks to this process
 * through a Unix domain socket, in a directory that exists only until it has connected.
 *
 * @param process the watchdog
 * @param channel the connection to it
 * @param clock its clock
 */
record WatchdogProcess(Process process, WatchdogChannel channel, WatchdogClock clock)
    implements Closeable {
  /** Keeps the socket's path well within the 107-byte limit of a Unix domain address. */
  private static final int MAX_DIRECTORY_LENGTH = 90;

  private static final Duration LAUNCH_BOUND = Duration.ofSeconds(10);

  static WatchdogProcess launch(Perl perl, LongSupplier nanoClock) throws IOException {
    Path directory = createPrivateDirectory();
    Path script = directory.resolve("watchdog.pl");
    Path address = directory.resolve("socket");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(address));
      Files.write(script, Perl.script());
      Process process =
          perl.builder(script.toString(), "supervise", address.toString()).inheritIO().start();
      try {
        return handshake(process, accept(server, process), nanoClock);
      } catch (IOException | RuntimeException | Error e) {
        process.destroyForcibly();
        throw e;
      }
    } finally {
      Files.deleteIfExists(script);
      Files.deleteIfExists(address);
      Files.deleteIfExists(directory);
    }
  }

  /** Checks that {@link #launch} can create its directory, so that a standby fails early. */
  static void requireTempDirectory() throws SupervisorUnavailableException {
    try {
      Files.delete(createPrivateDirectory());
    } catch (IOException e) {
      throw new SupervisorUnavailableException(String.valueOf(e.getMessage()));
    }
  }

  /** Kills the watchdog and closes the connection. Does not signal the command's process group. */
  @Override
  public void close() throws IOException {
    process.destroyForcibly();
    channel.close();
  }

  /** A container with a read-only root usually has a writable {@code /dev/shm}. */
  private static Path createPrivateDirectory() throws IOException {
    String configured = System.getProperty("java.io.tmpdir");
    return createPrivateDirectory(
        Stream.of(configured, System.getenv().getOrDefault("TMPDIR", ""), "/tmp", "/dev/shm")
            .filter(it -> !it.isEmpty())
            .distinct()
            .toList());
  }

  static Path createPrivateDirectory(List<String> parents) throws IOException {
    for (String parent : parents) {
      try {
        Path directory = Files.createTempDirectory(Path.of(parent), "incumbent-");
        if (ProcessText.bytes(directory.toString()).length <= MAX_DIRECTORY_LENGTH) {
          return directory;
        }
        Files.delete(directory);
      } catch (IOException | InvalidPathException _) {
        // Try the next one.
      }
    }
    throw new IOException(
        "no temporary directory can be created in "
            + String.join(" or ", parents)
            + ". Set TMPDIR to a writable directory with a short path, such as a tmpfs mount");
  }

  private static SocketChannel accept(ServerSocketChannel server, Process process)
      throws IOException {
    try (Selector selector = Selector.open()) {
      server.configureBlocking(false);
      server.register(selector, SelectionKey.OP_ACCEPT);
      var _ = process.onExit().thenRun(selector::wakeup);
      selector.select(LAUNCH_BOUND.toMillis());
      SocketChannel socket = server.accept();
      if (socket == null) {
        throw new IOException(
            process.isAlive()
                ? "the watchdog process did not connect within " + LAUNCH_BOUND.toMillis() + " ms"
                : "the watchdog process exited at startup with " + process.exitValue());
      }
      return socket;
    }
  }

  private static WatchdogProcess handshake(
      Process process, SocketChannel socket, LongSupplier nanoClock) throws IOException {
    WatchdogChannel channel = new WatchdogChannel(socket);
    try {
      long stampNanos = readHello(process, channel);
      return new WatchdogProcess(
          process, channel, new WatchdogClock(stampNanos, nanoClock.getAsLong()));
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static long readHello(Process process, WatchdogChannel channel) throws IOException {
    long startNanos = System.nanoTime();
    while (!channel.isEnded() && System.nanoTime() - startNanos < LAUNCH_BOUND.toNanos()) {
      channel.await(LAUNCH_BOUND);
      for (String line : channel.read()) {
        String[] words = line.split(" ", -1);
        if (words.length == 3 && words[0].equals("hello") && words[1].equals("" + process.pid())) {
          return Long.parseLong(words[2]);
        }
        throw new IOException("the watchdog process sent an unexpected handshake: " + line);
      }
    }
    throw new IOException("the watchdog process did not complete its handshake");
  }
}
