package dev.incumbent.cluster.engine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * The engine's own part of the replicated state: the format level and the Raft configuration.
 *
 * <p>From {@link MemberState#MEMBERS_LEVEL} on it is the header of every snapshot, so a node never
 * has a state without the configuration that belongs to it. Below that level there is no header,
 * and the configuration is that of the formation.
 *
 * <p>An announcement is a log entry that raises the level and names the pending replacement. Its
 * first byte, like the header's, makes a node that does not know the level stop instead of
 * misreading it.
 *
 * @param configuration the newest one applied; empty before the first announcement
 */
record AppliedMembers(
    int level,
    long version,
    Optional<RaftConfigurationProto> configuration,
    Optional<MemberState.Replacement> pending) {
  static final AppliedMembers INITIAL =
      new AppliedMembers(MemberState.FIRST_LEVEL, 0, Optional.empty(), Optional.empty());

  /** The term of a configuration that comes from a snapshot, not from a log entry. */
  static final long NO_TERM = 0;

  private static final byte[] MAGIC = "\2MEMBERS".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_CONFIGURATION_BYTES = 64 << 10;

  /**
   * @param founders the voters of the formation; used only if they never changed. A new node must
   *     know them from its first snapshot, or it would deny them its vote
   */
  static byte[] announcement(
      List<EnginePeer> founders, Optional<MemberState.Replacement> replacement) {
    RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
    RatisPeers.of(founders).forEach(peer -> configuration.addPeers(peer.getRaftPeerProto()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      new AppliedMembers(
              MemberState.MEMBERS_LEVEL, 0, Optional.of(configuration.build()), replacement)
          .writeHeader(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static boolean isAnnouncement(byte[] entry) {
    return Arrays.equals(entry, 0, Math.min(entry.length, MAGIC.length), MAGIC, 0, MAGIC.length);
  }

  AppliedMembers afterAnnouncement(byte[] entry) {
    try {
      AppliedMembers announced = readHeader(wrap(new ByteArrayInputStream(entry)));
      return new AppliedMembers(
          Math.max(level, announced.level),
          version,
          configuration.or(announced::configuration),
          announced.pending);
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  /** Each leader repeats the configuration. Only one that follows a joint one is a change. */
  AppliedMembers afterConfiguration(long index, RaftConfigurationProto next) {
    if (isJoint(next)) {
      return new AppliedMembers(level, version, Optional.of(next), pending);
    }
    if (configuration.filter(AppliedMembers::isJoint).isEmpty()) {
      return this;
    }
    List<EnginePeer> voters = peers(next.getPeersList());
    return new AppliedMembers(
        level, index, Optional.of(next), pending.filter(it -> !it.isComplete(voters)));
  }

  private static boolean isJoint(RaftConfigurationProto configuration) {
    return configuration.getOldPeersCount() > 0;
  }

  MemberState state() {
    List<EnginePeer> voters =
        configuration
            .filter(_ -> version > 0)
            .map(it -> peers(isJoint(it) ? it.getOldPeersList() : it.getPeersList()))
            .orElse(List.of());
    return new MemberState(level, version, voters, pending);
  }

  private static List<EnginePeer> peers(List<RaftPeerProto> peers) {
    return peers.stream().map(RatisPeers::of).toList();
  }

  /**
   * The configuration as Ratis stores it. It gets the snapshot's index, so that it overrides every
   * configuration in the part of the log that the snapshot replaces, committed or not.
   */
  Optional<LogEntryProto> entryAt(long snapshotIndex) {
    return configuration.map(it ->
        LogEntryProto.newBuilder()
            .setTerm(NO_TERM)
            .setIndex(snapshotIndex)
            .setConfigurationEntry(it)
            .build());
  }

  void writeHeader(OutputStream stream) throws IOException {
    if (level == MemberState.FIRST_LEVEL) {
      return;
    }
    DataOutputStream out = new DataOutputStream(stream);
    out.write(MAGIC);
    out.writeInt(level);
    out.writeLong(version);
    byte[] encoded = configuration.map(RaftConfigurationProto::toByteArray).orElse(new byte[0]);
    out.writeInt(encoded.length);
    out.write(encoded);
    out.writeBoolean(pending.isPresent());
    if (pending.isPresent()) {
      out.writeUTF(pending.get().leaving());
      out.writeUTF(pending.get().successor());
    }
  }

  /** Prepares a stream for {@link #readHeader}. */
  static PushbackInputStream wrap(InputStream in) {
    return new PushbackInputStream(in, MAGIC.length);
  }

  /** Consumes the header, or nothing if there is none. */
  static AppliedMembers readHeader(PushbackInputStream stream) throws IOException {
    byte[] start = stream.readNBytes(MAGIC.length);
    if (!isAnnouncement(start)) {
      stream.unread(start);
      return INITIAL;
    }
    DataInputStream in = new DataInputStream(stream);
    int level = in.readInt();
    if (level != MemberState.MEMBERS_LEVEL) {
      throw new IOException(
          "format level %s is unknown: this release supports up to %s"
              .formatted(level, MemberState.MEMBERS_LEVEL));
    }
    long version = in.readLong();
    return new AppliedMembers(
        level,
        version,
        readConfiguration(in),
        in.readBoolean()
            ? Optional.of(new MemberState.Replacement(in.readUTF(), in.readUTF()))
            : Optional.empty());
  }

  private static Optional<RaftConfigurationProto> readConfiguration(DataInputStream in)
      throws IOException {
    int length = in.readInt();
    if (length < 0 || length > MAX_CONFIGURATION_BYTES) {
      throw new IOException("the member list is damaged: its length is " + length);
    }
    return length == 0
        ? Optional.empty()
        : Optional.of(RaftConfigurationProto.parseFrom(in.readNBytes(length)));
  }
}
