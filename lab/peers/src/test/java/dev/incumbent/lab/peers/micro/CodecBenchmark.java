package dev.incumbent.lab.peers.micro;

import dev.incumbent.core.codec.LogEntryCodec;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.fencing.GrantId;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Encodes and decodes the most common log entry, a write, and the most common message, a renewal.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CodecBenchmark {
  private final LogEntry write = Log.entry(7, Log.put(7, 1, new GrantId(0x1234, 0x5678)));
  private final ClientMessage renewal = new ClientMessage.Renew(Log.SESSION, 1_000, 50);

  /** A log entry with one write of 256 bytes. */
  @Benchmark
  public LogEntry write() {
    return LogEntryCodec.decode(LogEntryCodec.encode(write));
  }

  @Benchmark
  public ClientMessage renewal() {
    return WireFormat.decodeClientMessage(WireFormat.encode(renewal));
  }
}
