package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.renewals.port.Row;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One version of a record, and who wrote it. It is decoded only on demand. */
final class Version {
  static final String HEARTBEATS = "incumbent-heartbeat/";

  final String name;

  /** Empty if the record does not exist. */
  final Optional<Row> row;

  /** The process that wrote it; empty if none did. */
  final String writer;

  /** When the write was sent. */
  final long sentNanos;

  private @Nullable RecordState state;
  private boolean unreadable;

  Version(String name, Optional<Row> row, String writer, long sentNanos) {
    this.name = name;
    this.row = row;
    this.writer = writer;
    this.sentNanos = sentNanos;
  }

  static Version absent(String name) {
    return new Version(name, Optional.empty(), "", 0);
  }

  long number() {
    return row.isPresent() ? row.get().version() : 0;
  }

  long lastToken() {
    return row.isPresent() ? row.get().token() : 0;
  }

  String holder() {
    return row.isPresent() ? row.get().holder() : "";
  }

  private RecordState state() {
    if (state == null) {
      ElectionName election = new ElectionName(name);
      try {
        state =
            row.map(it -> RecordState.decode(election, Bytes.copyOf(it.body().array())))
                .orElseGet(() -> RecordState.none(election));
        state.checkInvariants();
      } catch (CodecException _) {
        unreadable = true;
        state = RecordState.none(election);
      }
    }
    return state;
  }

  boolean isUnreadable() {
    state();
    return unreadable;
  }

  boolean hasElection() {
    return state().view().isPresent();
  }

  long index() {
    return state().index();
  }

  /** Whether it shows that leadership, even if it is withdrawn. */
  boolean shows(String process, long token) {
    return holder().equals(process)
        && state().lease().filter(it -> it.token().value() == token).isPresent();
  }

  boolean isWithdrawn() {
    return state().withdrawn().isPresent();
  }

  List<String> waiters() {
    return state().view().map(ElectionView::queue).orElse(List.of()).stream()
        .map(it -> it.candidate().value())
        .toList();
  }

  Optional<EndReason> endOf(long token) {
    return state().endOf(new FencingToken(token));
  }

  Optional<QuiescentHint> hint() {
    return holder().isEmpty() ? Optional.empty() : state().quiescentHint();
  }

  /** The name of the heartbeat record in its hint. */
  Optional<String> slot() {
    return hint().map(it -> HEARTBEATS + it.slot());
  }

  Optional<Heartbeat> heartbeat() {
    return name.startsWith(HEARTBEATS) ? Heartbeat.of(state()) : Optional.empty();
  }

  /** Whether this is a heartbeat of the epoch in that record's hint, ended or not. */
  boolean hasEpochOf(Version record) {
    return heartbeat().isPresent()
        && record.hint().filter(it -> it.epoch() == heartbeat().get().epoch()).isPresent();
  }

  boolean isEnded() {
    return heartbeat().filter(Heartbeat::ended).isPresent();
  }

  @Override
  public String toString() {
    String content =
        heartbeat()
            .map(Object::toString)
            .orElseGet(() ->
                "index "
                    + index()
                    + " token "
                    + lastToken()
                    + " holder '"
                    + holder()
                    + (isWithdrawn() ? "' withdrawn " : "' ")
                    + waiters()
                    + hint().map(it -> " " + it).orElse(""));
    return name + (row.isEmpty() ? " absent" : " " + content);
  }
}
