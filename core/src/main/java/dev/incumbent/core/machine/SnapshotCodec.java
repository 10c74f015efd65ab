package dev.incumbent.core.machine;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.ByteReader;
import dev.incumbent.core.codec.ByteWriter;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.codec.ConditionsCodec;
import dev.incumbent.core.codec.EventCodec;
import dev.incumbent.core.codec.OperationCodec;
import dev.incumbent.core.codec.SnapshotInput;
import dev.incumbent.core.codec.SnapshotOutput;
import dev.incumbent.core.codec.ValueCodec;
import dev.incumbent.core.machine.persistent.PersistentMap;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Encodes the entire replicated state. A snapshot does not name its cluster; a backup records its
 * origin in the header.
 *
 * <p>Within the framing of {@link SnapshotOutput}, each record starts with its kind. The header
 * comes first, then the sessions, then the elections, then the keys, each sorted. An election is
 * followed by its waiting candidates in queue order and by its predecessors, oldest first. Equal
 * states have equal bytes.
 *
 * <p>Thread-safe. It throws {@link CodecException} for input that is not a complete, unmodified
 * snapshot of format {@link #VERSION}. An {@link IOException} from the stream is passed on.
 */
public final class SnapshotCodec {
  /** The version that this code writes and reads. */
  public static final int VERSION = 1;

  static final int HEAD = 1;
  static final int SESSION = 2;
  static final int ELECTION = 3;
  static final int CANDIDATE = 4;
  static final int PREDECESSOR = 5;
  static final int KEY = 6;

  private SnapshotCodec() {}

  /** Writes {@code state} in one pass; the stream is neither flushed nor closed. */
  public static void write(CoordinatorState state, OutputStream stream) throws IOException {
    write(state, Optional.empty(), stream, value -> value);
  }

  /**
   * Writes a snapshot or, with an origin, the format that {@link Backup#read} reads.
   *
   * @param values maps each value in the state to the one that is written
   */
  static void write(
      CoordinatorState state,
      Optional<Backup.Origin> origin,
      OutputStream stream,
      UnaryOperator<Bytes> values)
      throws IOException {
    SnapshotOutput out = new SnapshotOutput(stream, VERSION);
    ByteWriter head = writeHead(state).optional(origin, SnapshotCodec::writeOrigin);
    // Omitted if 0. Stored snapshots and records lack this field unless an election was deleted.
    long removedVersion = state.totals().removedVersion();
    out.record(removedVersion == 0 ? head : head.varint(removedVersion));
    for (SessionRecord session : state.tables().sessions().values()) {
      out.record(writeSession(session));
    }
    for (ElectionRecord election : state.tables().elections().values()) {
      recordElection(out, election);
    }
    for (var entry : state.tables().keys()) {
      ByteWriter key = new ByteWriter().u8(KEY).string(entry.key());
      Answer.Stored stored = entry.value();
      out.record(ValueCodec.writeStored(key, stored.withValue(values.apply(stored.value()))));
    }
    out.end();
  }

  /**
   * Reads a snapshot.
   *
   * @param config the configuration of the cluster that continues from it
   */
  public static CoordinatorState read(InputStream stream, StateConfig config) throws IOException {
    return read(stream, config, value -> value);
  }

  /**
   * Reads a snapshot whose values need not fit into memory.
   *
   * @param values maps each value to what the state keeps instead, as in {@link
   *     CoordinatorState#withValue}
   */
  public static CoordinatorState read(
      InputStream stream, StateConfig config, UnaryOperator<Bytes> values) throws IOException {
    return readRecords(stream, values).toState(config);
  }

  static SnapshotBuilder readRecords(InputStream stream, UnaryOperator<Bytes> values)
      throws IOException {
    SnapshotInput in = new SnapshotInput(stream, VERSION);
    SnapshotBuilder builder = new SnapshotBuilder(values);
    Optional<ByteReader> next = in.next();
    while (next.isPresent()) {
      ByteReader record = next.get();
      builder.add(record);
      record.expectEnd();
      next = in.next();
    }
    return builder;
  }

  private static ByteWriter writeHead(CoordinatorState state) {
    return new ByteWriter()
        .u8(HEAD)
        .varint(state.index())
        .varint(state.term())
        .varint(state.totals().lastToken())
        .varint(state.totals().lastOrder())
        .bool(state.totals().heldOff());
  }

  private static ByteWriter writeOrigin(ByteWriter out, Backup.Origin origin) {
    return out.string(origin.cluster()).varint(origin.madeAtMillis());
  }

  static Backup.Origin readOrigin(ByteReader in) {
    return new Backup.Origin(in.string(), in.varint());
  }

  private static void recordElection(SnapshotOutput out, ElectionRecord election)
      throws IOException {
    out.record(ElectionCodec.writeElection(new ByteWriter().u8(ELECTION), election));
    for (Campaign candidate : election.queue().values()) {
      out.record(ElectionCodec.writeCandidate(new ByteWriter().u8(CANDIDATE), candidate));
    }
    for (Predecessors.Known predecessor : election.predecessors().known()) {
      out.record(ElectionCodec.writePredecessor(new ByteWriter().u8(PREDECESSOR), predecessor));
    }
  }

  /**
   * The reply number under which releases up to 0.13.0 stored the formats that a session reads. No
   * operation uses it, so no client could acknowledge it.
   */
  private static final long READS = 0;

  private static ByteWriter writeSession(SessionRecord session) {
    ByteWriter out = new ByteWriter().u8(SESSION);
    ValueCodec.writeSessionId(out, session.id())
        .varint(session.ttlMillis())
        .string(session.client())
        .varint(session.change())
        .varint(session.presentTerm())
        .varint(session.acknowledged())
        .varint(session.replies().size());
    for (var reply : session.replies()) {
      OperationCodec.writeResult(out.varint(reply.key()), reply.value());
    }
    return out;
  }

  /** Reads a session without its candidacies, which are derived from the elections. */
  static SessionRecord readSession(ByteReader in) {
    SessionRecord opened =
        SessionRecord.opened(ValueCodec.readSessionId(in), in.varint(), in.string(), 0);
    long change = in.varint();
    long presentTerm = in.varint();
    long acknowledged = in.varint();
    SessionRecord session =
        opened.withChange(change).withPresentTerm(presentTerm).withAcknowledged(acknowledged);
    int replies = in.varint(0, in.remaining());
    for (int i = 0; i < replies; i++) {
      long number = in.varint();
      OperationResult result = OperationCodec.readResult(in);
      session = number == READS ? session : session.withReply(number, result);
    }
    return session;
  }

  /**
   * Builds a state from a snapshot's records, and recomputes the derived data that they omit: each
   * session's candidacies, the index of withdrawn leaderships, and the total of stored bytes.
   *
   * <p>It rejects records that no valid state produces: a candidate without its session or
   * election, a duplicate candidate, or a token above the counter.
   */
  static final class SnapshotBuilder {
    private final UnaryOperator<Bytes> values;

    /** Empty until the first record is read, which is how a missing or second header is noticed. */
    private Optional<Head> head = Optional.empty();

    /**
     * Everything read so far, except the {@link #open} election. Its candidacies are already in
     * their sessions.
     */
    private StateTables tables = StateTables.empty();

    /** The total length of the values read so far, which a snapshot does not store. */
    private long storedBytes;

    /**
     * The election read last, to which the following candidates and predecessors belong. It enters
     * {@link #tables} at the next election, or at the end.
     */
    private Optional<ElectionRecord> open = Optional.empty();

    /** Those read so far for the {@link #open} election. */
    private final List<Predecessors.Known> predecessors = new ArrayList<>();

    /** The header, which is the first record. */
    private record Head(
        long index,
        long term,
        long lastToken,
        long lastOrder,
        boolean heldOff,
        Optional<Backup.Origin> origin,
        long removedVersion) {}

    SnapshotBuilder(UnaryOperator<Bytes> values) {
      this.values = values;
    }

    void add(ByteReader in) {
      long at = in.position();
      int kind = in.u8();
      if (head.isPresent() == (kind == SnapshotCodec.HEAD)) {
        throw new CodecException(at, "exactly one header, before all other records");
      }
      switch (kind) {
        case SnapshotCodec.HEAD -> head = Optional.of(readHead(in));
        case SnapshotCodec.SESSION -> tables = tables.with(SnapshotCodec.readSession(in));
        case SnapshotCodec.ELECTION -> openElection(in);
        case SnapshotCodec.CANDIDATE -> addCandidate(in);
        case SnapshotCodec.PREDECESSOR -> {
          requireOpen(at);
          predecessors.add(ElectionCodec.readPredecessor(in));
        }
        case SnapshotCodec.KEY -> addKey(in);
        default -> throw new CodecException(at, "a record kind from 1 to 6, not " + kind);
      }
    }

    private static Head readHead(ByteReader in) {
      return new Head(
          in.varint(),
          in.varint(),
          in.varint(),
          in.varint(),
          in.bool(),
          in.optional(SnapshotCodec::readOrigin),
          in.remaining() == 0 ? 0 : in.varint());
    }

    /** The origin of a backup; empty for a node's own snapshot. */
    Optional<Backup.Origin> origin() {
      return head.flatMap(Head::origin);
    }

    CoordinatorState toState(StateConfig config) {
      closeElection();
      Head known = head.orElseThrow(() -> new CodecException(0, "a header in the snapshot"));
      return new CoordinatorState(
          config,
          known.term(),
          known.index(),
          new StateTables.Totals(
              known.lastToken(),
              known.lastOrder(),
              storedBytes,
              known.heldOff(),
              known.removedVersion()),
          tables);
    }

    private void openElection(ByteReader in) {
      closeElection();
      long at = in.position();
      ElectionRecord election = ElectionCodec.readElection(in);
      if (tables.election(election.name()).isPresent()) {
        throw new CodecException(at, "each election once");
      }
      requireToken(at, election);
      open =
          Optional.of(
              election
                  .holder()
                  .map(g -> g.withCandidate(addCandidacy(at, election.name(), g.candidate())))
                  .map(election::withHolder)
                  .orElse(election));
    }

    private void addCandidate(ByteReader in) {
      long at = in.position();
      ElectionRecord election = requireOpen(at);
      Campaign candidate = addCandidacy(at, election.name(), ElectionCodec.readCandidate(in));
      open = Optional.of(election.withQueue(election.queue().put(candidate.place(), candidate)));
    }

    private void addKey(ByteReader in) {
      String key = in.string();
      Answer.Stored stored = ValueCodec.readStored(in);
      storedBytes += stored.value().length();
      tables = tables.withKey(key, stored.withValue(values.apply(stored.value())));
    }

    private void closeElection() {
      open.ifPresent(election -> {
        List<String> merged = election.predecessors().mergedFences();
        tables = tables.with(election.withPredecessors(new Predecessors(predecessors, merged)));
      });
      open = Optional.empty();
      predecessors.clear();
    }

    private Campaign addCandidacy(long at, ElectionName election, Campaign read) {
      SessionRecord session =
          tables
              .session(read.session())
              .orElseThrow(() -> new CodecException(at, "a candidate of an open session"));
      Campaign candidate = session.kept(read);
      Campaign.CandidacyKey candidacyKey = new Campaign.CandidacyKey(election, candidate.name());
      if (session.candidacies().containsKey(candidacyKey)) {
        throw new CodecException(at, "each candidate once per election and session");
      }
      tables =
          tables.with(session.withCandidacies(session.candidacies().put(candidacyKey, candidate)));
      return candidate;
    }

    private void requireToken(long at, ElectionRecord election) {
      long lastToken = head.map(Head::lastToken).orElse(0L);
      if (election.lastGrant().filter(g -> g.token().value() > lastToken).isPresent()) {
        throw new CodecException(at, "a token up to the counter, " + lastToken);
      }
    }

    private ElectionRecord requireOpen(long at) {
      return open.orElseThrow(
          () -> new CodecException(at, "an election before the records that belong to it"));
    }
  }

  /** Encodes an election's records in a snapshot, with the fields in declaration order. */
  static final class ElectionCodec {
    private ElectionCodec() {}

    /**
     * An election without its queue and its known predecessors, which have records of their own.
     */
    static ByteWriter writeElection(ByteWriter out, ElectionRecord election) {
      ValueCodec.writeElectionName(out, election.name())
          .optional(election.holder(), ElectionCodec::writeGrant)
          .list(election.history(), EventCodec::writePast)
          .optional(election.lastGrant(), ElectionCodec::writeClaimed);
      ValueCodec.writeStrings(out, election.predecessors().mergedFences())
          .varint(election.deletedVersion());
      return writeConditions(out, election.conditions());
    }

    static ElectionRecord readElection(ByteReader in) {
      ElectionName name = ValueCodec.readElectionName(in);
      Optional<Grant> holder = in.optional(ElectionCodec::readGrant);
      List<ElectionView.Past> history = in.list(EventCodec::readPast);
      Optional<ElectionRecord.Claimed> lastGrant = in.optional(ElectionCodec::readClaimed);
      return new ElectionRecord(
          name,
          holder,
          PersistentMap.empty(),
          history,
          holder.isPresent() ? Optional.empty() : lastGrant,
          new Predecessors(List.of(), ValueCodec.readStrings(in)),
          in.varint(),
          readConditions(in));
    }

    /** The last run is an optional trailing field, which stored data of the first format lacks. */
    private static ByteWriter writeConditions(ByteWriter out, ElectionConditions conditions) {
      out.bool(conditions.paused())
          .optional(conditions.lockDelay(), ConditionsCodec::writeLockDelay)
          .list(conditions.raises(), ByteWriter::varint)
          .optional(conditions.failedPromotion(), ConditionsCodec::writeFailedPromotion)
          .list(conditions.notes(), ConditionsCodec::writeNote);
      conditions
          .lastRun()
          .ifPresent(run -> ValueCodec.writeToken(out, run.token()).varint(run.beganAtMillis()));
      return out;
    }

    private static ElectionConditions readConditions(ByteReader in) {
      return new ElectionConditions(
          in.bool(),
          in.optional(ConditionsCodec::readLockDelay),
          in.list(ByteReader::varint),
          in.optional(ConditionsCodec::readFailedPromotion),
          in.list(ConditionsCodec::readNote),
          in.remaining() == 0
              ? Optional.empty()
              : Optional.of(new ElectionView.Run(ValueCodec.readToken(in), in.varint())));
    }

    static ByteWriter writeCandidate(ByteWriter out, Campaign candidate) {
      ValueCodec.writeSessionId(out, candidate.session());
      ValueCodec.writeCandidateName(out, candidate.name())
          .varint(candidate.order())
          .zigzag(candidate.priority());
      ValueCodec.writeRevocation(out, candidate.revocation());
      return ValueCodec.writeStrings(out, candidate.fences())
          .string(candidate.incarnation())
          .bytes(candidate.metadata())
          .varint(candidate.lockDelayMillis());
    }

    static Campaign readCandidate(ByteReader in) {
      return new Campaign(
          ValueCodec.readSessionId(in),
          ValueCodec.readCandidateName(in),
          in.varint(),
          in.zigzagInt(),
          ValueCodec.readRevocation(in),
          ValueCodec.readStrings(in),
          in.string(),
          in.bytes(),
          in.varint());
    }

    static ByteWriter writePredecessor(ByteWriter out, Predecessors.Known known) {
      return ValueCodec.writeStrings(
          EventCodec.writePredecessor(out, known.predecessor()), known.fences());
    }

    static Predecessors.Known readPredecessor(ByteReader in) {
      return new Predecessors.Known(EventCodec.readPredecessor(in), ValueCodec.readStrings(in));
    }

    private static ByteWriter writeGrant(ByteWriter out, Grant grant) {
      writeCandidate(out, grant.candidate());
      ValueCodec.writeGrantId(ValueCodec.writeToken(out, grant.token()), grant.id());
      return ValueCodec.writeStrings(out, grant.fencesToClaim())
          .bool(grant.promoted())
          .optional(grant.withdrawal(), ElectionCodec::writeWithdrawal)
          .optional(grant.handover(), ValueCodec::writeSuccessor)
          .varint(grant.grantedAtMillis());
    }

    private static Grant readGrant(ByteReader in) {
      return new Grant(
          readCandidate(in),
          ValueCodec.readToken(in),
          ValueCodec.readGrantId(in),
          ValueCodec.readStrings(in),
          in.bool(),
          in.optional(ElectionCodec::readWithdrawal),
          in.optional(ValueCodec::readSuccessor),
          in.varint());
    }

    private static ByteWriter writeWithdrawal(ByteWriter out, Grant.Withdrawal withdrawal) {
      return ValueCodec.writeEndReason(out, withdrawal.reason()).varint(withdrawal.index());
    }

    private static Grant.Withdrawal readWithdrawal(ByteReader in) {
      return new Grant.Withdrawal(ValueCodec.readEndReason(in), in.varint());
    }

    private static ByteWriter writeClaimed(ByteWriter out, ElectionRecord.Claimed claimed) {
      return ValueCodec.writeGrantId(ValueCodec.writeToken(out, claimed.token()), claimed.grant());
    }

    private static ElectionRecord.Claimed readClaimed(ByteReader in) {
      return new ElectionRecord.Claimed(ValueCodec.readToken(in), ValueCodec.readGrantId(in));
    }
  }
}
