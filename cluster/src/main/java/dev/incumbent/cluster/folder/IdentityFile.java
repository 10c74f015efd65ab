package dev.incumbent.cluster.folder;

import dev.incumbent.cluster.folder.FormedCluster.Copy;
import dev.incumbent.cluster.folder.FormedCluster.Member;
import dev.incumbent.cluster.folder.FormedCluster.Settings;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Encodes and decodes the file {@code node}: the node's id, and its cluster once it has one.
 *
 * <pre>
 * incumbent-node VERSION     4 with an offset line, 3 with a revision line, 2 with a formation line, else 1
 * node ID
 * cluster ID                 this and the following lines only if the node has a cluster
 * formation ID               only if it differs from the cluster id
 * settings HISTORY MAXTTL    ended leaderships kept per election; maximum TTL in milliseconds
 * copy ID DIGEST             only if restored from a backup: its cluster id and its SHA-256
 * offset OFFSET              how far the restore raised each counter; only if that is not 2^32
 * revision LEVEL VERSION     only above format level 1
 * joined FRONT RAFT BASE     only if the node joined a running cluster
 * member ID FRONT RAFT       one line per voter
 * crc32c CHECKSUM
 * </pre>
 *
 * <p>Existing data directories have all four versions, so each must stay readable.
 */
final class IdentityFile {
  static final String NAME = "node";
  static final int VERSION = 1;
  static final int VERSION_WITH_FORMATION = 2;
  static final int VERSION_WITH_REVISION = 3;
  static final int VERSION_WITH_OFFSET = 4;

  private final MetadataFormat text;
  private final MetadataFormat textWithFormation;
  private final MetadataFormat textWithRevision;
  private final MetadataFormat textWithOffset;

  IdentityFile(Path file) {
    this.text = new MetadataFormat(file, "incumbent-node", VERSION);
    this.textWithFormation = new MetadataFormat(file, "incumbent-node", VERSION_WITH_FORMATION);
    this.textWithRevision = new MetadataFormat(file, "incumbent-node", VERSION_WITH_REVISION);
    this.textWithOffset = new MetadataFormat(file, "incumbent-node", VERSION_WITH_OFFSET);
  }

  byte[] encode(NodeIdentity identity) {
    List<String> lines = new ArrayList<>();
    lines.add("node " + identity.node());
    identity.group().ifPresent(group -> encode(group, identity.admission(), lines));
    if (identity
        .group()
        .flatMap(it -> it.settings().copy())
        .filter(Copy::hasOwnOffset)
        .isPresent()) {
      return textWithOffset.encode(lines);
    }
    if (identity.group().filter(IdentityFile::isRevised).isPresent()) {
      return textWithRevision.encode(lines);
    }
    return identity.group().filter(IdentityFile::hasOwnFormation).isPresent()
        ? textWithFormation.encode(lines)
        : text.encode(lines);
  }

  private static boolean hasOwnFormation(FormedCluster group) {
    return !group.formation().equals(group.cluster());
  }

  private static boolean isRevised(FormedCluster group) {
    return !group.revision().equals(FormedCluster.Revision.FIRST);
  }

  private static void encode(
      FormedCluster group, Optional<NodeIdentity.Admission> admission, List<String> lines) {
    Settings settings = group.settings();
    lines.add("cluster " + group.cluster());
    if (hasOwnFormation(group)) {
      lines.add("formation " + group.formation());
    }
    lines.add("settings " + settings.historyKept() + " " + settings.maxTtlMillis());
    settings.copy().ifPresent(copy -> lines.add("copy " + copy.cluster() + " " + copy.digest()));
    settings.copy().filter(Copy::hasOwnOffset).ifPresent(it -> lines.add("offset " + it.offset()));
    if (isRevised(group)) {
      lines.add("revision " + group.revision().level() + " " + group.revision().version());
    }
    admission.ifPresent(it ->
        lines.add("joined " + it.self().front() + " " + it.self().raft() + " " + it.baseIndex()));
    for (Member member : group.members()) {
      lines.add("member " + member.node() + " " + member.front() + " " + member.raft());
    }
  }

  NodeIdentity decode(byte[] content) {
    MetadataFormat found =
        Stream.of(text, textWithFormation, textWithRevision)
            .filter(it -> it.isHeaderOf(content))
            .findFirst()
            .orElse(textWithOffset);
    Deque<String> lines = new ArrayDeque<>(found.decode(content));
    try {
      RandomId node = RandomId.parse(field(lines.remove(), "node", 1)[1]);
      return lines.isEmpty() ? new NodeIdentity(node, Optional.empty()) : withGroup(node, lines);
    } catch (IllegalArgumentException | NoSuchElementException e) {
      throw found.damaged(String.valueOf(e.getMessage()));
    }
  }

  private static NodeIdentity withGroup(RandomId node, Deque<String> lines) {
    RandomId cluster = RandomId.parse(field(lines.remove(), "cluster", 1)[1]);
    RandomId formation =
        next(lines, "formation")
            .map(line -> RandomId.parse(field(line, "formation", 1)[1]))
            .orElse(cluster);
    Settings settings = settings(lines.remove());
    Optional<Copy> copy = next(lines, "copy").map(line -> copy(line, next(lines, "offset")));
    FormedCluster.Revision revision =
        next(lines, "revision").map(IdentityFile::revision).orElse(FormedCluster.Revision.FIRST);
    Optional<NodeIdentity.Admission> admission =
        next(lines, "joined").map(line -> admission(node, line));
    FormedCluster group =
        new FormedCluster(
            cluster,
            formation,
            settings.withCopy(copy),
            lines.stream().map(IdentityFile::member).toList(),
            revision);
    if (group.member(node).isEmpty() && admission.isEmpty()) {
      throw new IllegalArgumentException("its member list does not include this node");
    }
    return new NodeIdentity(node, Optional.of(group), admission);
  }

  private static FormedCluster.Revision revision(String line) {
    String[] fields = field(line, "revision", 2);
    return new FormedCluster.Revision(Integer.parseInt(fields[1]), Long.parseLong(fields[2]));
  }

  private static NodeIdentity.Admission admission(RandomId node, String line) {
    String[] fields = field(line, "joined", 3);
    return new NodeIdentity.Admission(
        new Member(node, Address.parse(fields[1]), Address.parse(fields[2])),
        Long.parseLong(fields[3]));
  }

  /** Removes and returns the next line if it starts with the given name. */
  private static Optional<String> next(Deque<String> lines, String name) {
    boolean isNext = !lines.isEmpty() && lines.element().startsWith(name + " ");
    return isNext ? Optional.of(lines.remove()) : Optional.empty();
  }

  private static Settings settings(String line) {
    String[] fields = field(line, "settings", 2);
    return new Settings(Integer.parseInt(fields[1]), Long.parseLong(fields[2]));
  }

  private static Copy copy(String line, Optional<String> offsetLine) {
    String[] fields = field(line, "copy", 2);
    RandomId cluster = RandomId.parse(fields[1]);
    return offsetLine
        .map(it -> new Copy(cluster, fields[2], Long.parseLong(field(it, "offset", 1)[1])))
        .orElseGet(() -> new Copy(cluster, fields[2]));
  }

  private static Member member(String line) {
    String[] fields = field(line, "member", 3);
    return new Member(
        RandomId.parse(fields[1]), Address.parse(fields[2]), Address.parse(fields[3]));
  }

  private static String[] field(String line, String name, int values) {
    String[] fields = line.split(" ", -1);
    if (fields.length != values + 1 || !fields[0].equals(name)) {
      throw new IllegalArgumentException("line '" + line + "' is not a '" + name + "' line");
    }
    return fields;
  }
}
