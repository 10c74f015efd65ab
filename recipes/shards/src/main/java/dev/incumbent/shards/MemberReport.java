package dev.incumbent.shards;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionView;
import dev.incumbent.internal.ServiceErrors;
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
 * @param member its candidate name, which the slot carries beside the metadata
 * @param shards those that it serves now; never modified
 */
record MemberReport(String member, int count, State state, BitSet shards, String address) {
  private static final Pattern FORMAT =
      Pattern.compile("shards=([0-9]{1,9}) state=(\\S+) owns=(\\S*) .*?address=(.*)");
  private static final Pattern TOKEN = Pattern.compile("\\S+ \\S+ \\S+ token=([0-9]+) ");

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
        .map(
            it ->
                isStale
                    ? new MemberReport(it.member, it.count, State.JOINING, new BitSet(), it.address)
                    : it);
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
      BitSet shards = BitSet.valueOf(Base64.getDecoder().decode(fields.group(3)));
      return Optional.of(
          new MemberReport(
              member, Integer.parseInt(fields.group(1)), state, shards, fields.group(4)));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * @param token of the slot; 0 before it is granted
   */
  Bytes metadata(long token) {
    return metadata(token, Optional.empty());
  }

  /** With the error of the member's work, which only monitoring reads. */
  Bytes metadata(long token, Optional<String> error) {
    String owns = Base64.getEncoder().withoutPadding().encodeToString(shards.toByteArray());
    String fields = "shards=" + count + " state=" + state.word() + " owns=" + owns;
    return Bytes.utf8(
        fields + " token=" + token + ServiceErrors.field(error) + " address=" + address);
  }

  MemberReport without(BitSet others) {
    BitSet rest = (BitSet) shards.clone();
    rest.andNot(others);
    return new MemberReport(member, count, state, rest, address);
  }

  ShardOwner asOwner() {
    return new ShardOwner(member, address);
  }
}
