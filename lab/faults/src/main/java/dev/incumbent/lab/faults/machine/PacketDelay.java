package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Packets that reach a host wait, each for a time of its own, so that later ones overtake them
 * ({@code delay.c}). Threads: for use by one.
 */
public final class PacketDelay {
  private static final String QUEUE = "1";
  private static final long PATIENCE_SECONDS = 20;

  private final Host host;
  private final ChildProcess process;
  private final CompletableFuture<String> counts;

  /** How many packets waited, and how many of them were overtaken. */
  public record Counts(long held, long overtaken) {}

  private PacketDelay(Host host, ChildProcess process, CompletableFuture<String> counts) {
    this.host = host;
    this.process = process;
    this.counts = counts;
  }

  /**
   * Begins.
   *
   * @param base how long each packet waits at least
   * @param jitter how much longer at most
   */
  public static PacketDelay at(Host host, Duration base, Duration jitter) {
    PacketDelay delay = start(host, QUEUE, base, jitter);
    HostTraffic.queue(host, QUEUE);
    return delay;
  }

  /** Delays one sender's packets as {@link #at} does, and drops a share, until the lab ends. */
  public static void from(Host sender, Host host, Duration base, Duration jitter, double loss) {
    String queue = sender.address().substring(sender.address().lastIndexOf('.') + 1);
    var unused = start(host, queue, base, jitter);
    HostTraffic.queue(host, sender, loss, queue);
  }

  private static PacketDelay start(Host host, String queue, Duration base, Duration jitter) {
    CompletableFuture<String> holding = new CompletableFuture<>();
    CompletableFuture<String> counts = new CompletableFuture<>();
    ChildProcess process =
        host.start(
            List.of(
                Compiled.delay(host.registry().folder()).toString(),
                queue,
                Long.toString(base.toMillis()),
                Long.toString(jitter.toMillis())),
            Map.of(),
            host.registry().folder().resolve(host.name() + ".delay.log"),
            line -> (line.equals("holding") ? holding : counts).complete(line));
    var unused = holding.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    return new PacketDelay(host, process, counts);
  }

  /** Lets go of all that wait, and holds none any more. */
  public Counts end() {
    var unused = HostTraffic.unfilter(host);
    process.endInput();
    String[] words = counts.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join().split(" ", 2);
    return new Counts(Long.parseLong(words[0]), Long.parseLong(words[1]));
  }
}
