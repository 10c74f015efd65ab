package dev.incumbent.lab.faults.process;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.FencedStore.Stored;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * Keys that the leader of {@link RegisterTask} writes and every candidate reads. Each operation is
 * reported for the linearizability check. No value is written twice.
 */
record Registers(FencedStore store, RecorderChannel channel) {
  static final List<String> NAMES =
      IntStream.rangeClosed(1, 6).mapToObj(n -> "faults/register/" + n).toList();

  /** A register that was never written has the empty value, and version 0. */
  record Versioned(String value, long version) {}

  /** Reads a register; empty if the read failed or was not linearizable. */
  Optional<Versioned> read(String register) {
    long call = channel.nextCall();
    channel.report("using", call, register, "READ", "", "");
    try {
      Read<Optional<Stored>> read = store.get(register, Freshness.LINEARIZABLE).join();
      Versioned seen =
          read.value()
              .map(s -> new Versioned(s.value().toUtf8(), s.version()))
              .orElse(new Versioned("", 0));
      channel.report("used", call, read.linearizable() ? "OK" : "UNKNOWN", seen.value());
      return Optional.of(seen).filter(_ -> read.linearizable());
    } catch (CompletionException _) {
      channel.report("used", call, "UNKNOWN", "");
      return Optional.empty();
    }
  }

  void write(FencedStore.Writer writer, String register, String value) {
    long call = channel.nextCall();
    channel.report("using", call, register, "WRITE", "", value);
    channel.report("used", call, put(writer, register, value, OptionalLong.empty()), value);
  }

  /** Writes a register if its version is still the expected one. */
  void compareAndSet(FencedStore.Writer writer, String register, Versioned expected, String value) {
    long call = channel.nextCall();
    channel.report("using", call, register, "COMPARE_AND_SET", expected.value(), value);
    String outcome = put(writer, register, value, OptionalLong.of(expected.version()));
    channel.report("used", call, outcome, value);
  }

  /** Returns the outcome, which is UNEQUAL if the register had another version. */
  private String put(
      FencedStore.Writer writer, String register, String value, OptionalLong ifVersion) {
    try {
      var _ = store.put(writer, register, Bytes.utf8(value), ifVersion).join();
      return "OK";
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof IncumbentException refusal)) {
        return "UNKNOWN";
      }
      FailureCode code = refusal.code();
      String refused = code == FailureCode.COMPARE_FAILED ? "UNEQUAL" : "REFUSED";
      return code.surelyNotApplied() ? refused : "UNKNOWN";
    }
  }
}
