package dev.incumbent.monitor.health;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parts of the election name {@code GROUP/shard/N} or {@code GROUP/member/N}. */
public record ShardName(String group, boolean isSlot, int number) {
  private static final Pattern FORMAT = Pattern.compile("(.+)/(shard|member)/([0-9]{1,9})");

  public static Optional<ShardName> parse(String election) {
    return Optional.of(FORMAT.matcher(election))
        .filter(Matcher::matches)
        .map(it ->
            new ShardName(
                it.group(1), it.group(2).equals("member"), Integer.parseInt(it.group(3))));
  }

  /** The prefix of the slots of the group's members. */
  public String slotPrefix() {
    return group + "/member/";
  }
}
