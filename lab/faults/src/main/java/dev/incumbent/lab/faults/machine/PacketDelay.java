package dev.incumbent.lab.faults.machine;

import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.Host;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Delays each incoming packet of a host by a random time, so that later packets can overtake it
 * ({@code delay.c}). Not thread-safe.
 */
public final class PacketDelay {
  private static final String QUEUE = "1";
  private static final long TIMEOUT_SECONDS = 20;

  private final Host host;
  private final ChildProcess process;
  private final CompletableFuture<String> counts;

  /** How many packets were delayed, and how many of those were reordered. */
  public record Counts(long held, long overtaken) {}

  private PacketDelay(Host host, ChildProcess process, CompletableFuture<String> counts) {
    this.host = host;
    this.process = process;
    this.counts = counts;
  }

  /**
   * Starts delaying all incoming packets.
   *
   * @param base the minimum delay
   * @param jitter the maximum additional delay
   */
  public static PacketDelay at(Host host, Duration base, Duration jitter) {
    PacketDelay delay = start(host, QUEUE, base, jitter);
    HostTraffic.queue(host, QUEUE);
    return delay;
  }

  /** Delays one sender's packets like {@link #at}, and drops a fraction, until the lab closes. */
  public static void from(Host sender, Host host, Duration base, Duration jitter, double loss) {
    String queue = sender.address().substring(sender.address().lastIndexOf('.') + 1);
    var _ = start(host, queue, base, jitter);
    HostTraffic.queue(host, sender, loss, queue);
  }

  private static PacketDelay start(Host host, String queue, Duration base, Duration jitter) {
    CompletableFuture<String> ready = new CompletableFuture<>();
    CompletableFuture<String> counts = new CompletableFuture<>();
    ChildProcess process =
        host.start(
            List.of(
                NativeHelpers.delay(host.registry().folder()).toString(),
                queue,
                Long.toString(base.toMillis()),
                Long.toString(jitter.toMillis())),
            Map.of(),
            host.registry().folder().resolve(host.name() + ".delay.log"),
            line -> (line.equals("holding") ? ready : counts).complete(line));
    var _ = ready.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    return new PacketDelay(host, process, counts);
  }

  /** Releases all queued packets and stops delaying. */
  public Counts end() {
    var _ = HostTraffic.clearFilters(host);
    process.closeInput();
    String[] words = counts.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join().split(" ", 2);
    return new Counts(Long.parseLong(words[0]), Long.parseLong(words[1]));
  }
}
