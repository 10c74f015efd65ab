package dev.incumbent.shards;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.ElectionView;
import dev.incumbent.internal.ServiceErrors;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a member publishes as the metadata of its slot: {@code shards=64 state=active owns=/x8
 * token=7 address=http://a:8080}. Later versions may add fields before the address.
 *
 * <p>A member with {@code onOpen} adds {@code opening=12:BQ} after the token and the error: the
 * first shard that it is opening, and a bitmap from that one on. The bitmap is cut where the
 * metadata is full, which takes more than 8,000 shards. A shard beyond it seems to be served, and
 * its calls are refused.
 *
 * <p>A member with a rebalance delay adds {@code delay=15000}, in milliseconds, after that.
 *
 * @param member its candidate name, which the slot carries beside the metadata
 * @param shards those that it serves or is opening; never modified
 * @param opening those whose {@code onOpen} is running; empty if it has no such hook
 */
record MemberReport(
    String member,
    int count,
    State state,
    BitSet shards,
    Optional<BitSet> opening,
    Duration delay,
    String address) {
  private static final Pattern FORMAT =
      Pattern.compile(
          "shards=([0-9]{1,9}) state=(\\S+) owns=(\\S*) .*?(?:\\bdelay=([0-9]{1,9}) .*?)?address=(.*)");
  private static final Pattern TOKEN = Pattern.compile("\\S+ \\S+ \\S+ token=([0-9]+) ");
  private static final Pattern OPENING =
      Pattern.compile("\\S+ \\S+ \\S+ token=\\S+(?: error=\\S*)? opening=([0-9]{1,5}):(\\S*) ");

  enum State {
    /** It is counted in the assignment, but does not campaign yet. */
    JOINING,
    ACTIVE,
    /** It could not serve a shard recently, and receives no more for a while. */
    FAILING,
    DRAINING;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The holder's report. A candidacy keeps its metadata when it is elected again, so a report that
   * was published under another token describes a member that has yet to be admitted.
   */
  static Optional<MemberReport> of(ElectionView.Holder holder) {
    Matcher token = TOKEN.matcher(holder.metadata().toUtf8());
    boolean isStale =
        token.lookingAt() && !token.group(1).equals(Long.toString(holder.token().value()));
    return parse(holder.candidate().value(), holder.metadata())
        .map(it -> isStale ? joining(it.member, it.count, it.address) : it);
  }

  static MemberReport joining(String member, int count, String address) {
    return new MemberReport(
        member, count, State.JOINING, new BitSet(), Optional.empty(), Duration.ZERO, address);
  }

  /** Empty if the metadata is not a member's. A state of a later version receives no shards. */
  static Optional<MemberReport> parse(String member, Bytes metadata) {
    Matcher fields = FORMAT.matcher(metadata.toUtf8());
    if (!fields.matches()) {
      return Optional.empty();
    }
    State state =
        Stream.of(State.values())
            .filter(it -> it.word().equals(fields.group(2)))
            .findFirst()
            .orElse(State.FAILING);
    try {
      BitSet shards = decode(fields.group(3), 0);
      Optional<BitSet> opening =
          Optional.of(OPENING.matcher(fields.group()))
              .filter(Matcher::lookingAt)
              .map(it -> decode(it.group(2), Integer.parseInt(it.group(1))));
      int count = Integer.parseInt(fields.group(1));
      var delay = Duration.ofMillis(fields.group(4) == null ? 0 : Long.parseLong(fields.group(4)));
      return Optional.of(
          new MemberReport(member, count, state, shards, opening, delay, fields.group(5)));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static BitSet decode(String bitmap, int first) {
    BitSet shards = new BitSet();
    BitSet.valueOf(Base64.getDecoder().decode(bitmap)).stream()
        .forEach(it -> shards.set(first + it));
    return shards;
  }

  private static String encode(BitSet shards) {
    return Base64.getEncoder().withoutPadding().encodeToString(shards.toByteArray());
  }

  /**
   * @param token of the slot; 0 before it is granted
   */
  Bytes metadata(long token) {
    return metadata(token, Optional.empty());
  }

  /** With the error of the member's work, which only monitoring reads. */
  Bytes metadata(long token, Optional<String> error) {
    String fields = "shards=" + count + " state=" + state.word() + " owns=" + encode(shards);
    fields += " token=" + token + ServiceErrors.field(error);
    String last = (delay.isZero() ? "" : " delay=" + delay.toMillis()) + " address=" + address;
    if (opening.isPresent()) {
      int first = Math.max(0, opening.get().nextSetBit(0));
      fields += " opening=" + first + ":";
      int room = CampaignConfig.MAX_METADATA_BYTES - Bytes.utf8(fields + last).length();
      // Four characters hold 24 shards.
      fields += encode(opening.get().get(first, first + room / 4 * 24));
    }
    return Bytes.utf8(fields + last);
  }

  boolean isOpening(int shard) {
    return opening.isPresent() && opening.get().get(shard);
  }

  boolean serves(int shard) {
    return shards.get(shard) && !isOpening(shard);
  }

  MemberReport without(BitSet others) {
    BitSet rest = (BitSet) shards.clone();
    rest.andNot(others);
    return new MemberReport(member, count, state, rest, opening, delay, address);
  }

  ShardOwner asOwner() {
    return new ShardOwner(member, address);
  }
}
