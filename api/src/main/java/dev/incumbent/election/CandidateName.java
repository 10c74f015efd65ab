package dev.incumbent.election;

/**
 * The name of a candidate. It must satisfy the rule in {@link ElectionName}. Immutable, and ordered
 * as text.
 */
public record CandidateName(String value) implements Comparable<CandidateName> {
  public CandidateName {
    Names.require("candidate name", value);
  }

  @Override
  public int compareTo(CandidateName other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
