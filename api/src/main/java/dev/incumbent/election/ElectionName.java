package dev.incumbent.election;

import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The name of an election. It has 1 to 255 bytes of UTF-8, no control characters, and no leading or
 * trailing space. Immutable, and ordered as text.
 *
 * <p>Names that look the same can consist of different Unicode characters: the last letter of
 * "Café" is one character on Linux, and two in a file name on macOS. Such names are not equal, but
 * they refer to the same election (see {@link #forms}).
 */
public record ElectionName(String value) implements Comparable<ElectionName> {
  public ElectionName {
    Names.require("election name", value);
  }

  /**
   * Returns the distinct forms of this name in lookup order: as given, composed (NFC), and
   * decomposed (NFD). The name refers to the election stored under the first form that exists.
   *
   * <p>Not guaranteed: normalization of characters that are newer than this JVM.
   */
  public List<ElectionName> forms() {
    return isAscii()
        ? List.of(this)
        : Stream.of(Optional.of(this), form(Normalizer.Form.NFC), form(Normalizer.Form.NFD))
            .flatMap(Optional::stream)
            .distinct()
            .toList();
  }

  /** Returns the composed form (NFC), under which a new election is stored. */
  public ElectionName composed() {
    return isAscii() ? this : form(Normalizer.Form.NFC).orElse(this);
  }

  /** Returns empty if that form exceeds the maximum length of a name. */
  private Optional<ElectionName> form(Normalizer.Form form) {
    return Optional.of(Normalizer.normalize(value, form))
        .filter(it -> it.getBytes(StandardCharsets.UTF_8).length <= Names.MAX_BYTES)
        .map(ElectionName::new);
  }

  /** An ASCII name has no other form. */
  private boolean isAscii() {
    for (int at = 0; at < value.length(); at++) {
      if (value.charAt(at) >= 0x80) {
        return false;
      }
    }
    return true;
  }

  @Override
  public int compareTo(ElectionName other) {
    return value.compareTo(other.value);
  }

  /**
   * Written out because a record's generated method is slow under the JIT compiler that servers
   * use.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof ElectionName name && value.equals(name.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value;
  }
}
