package dev.incumbent.fencing;

import dev.incumbent.election.ElectionName;

/**
 * The origin of a token: the coordinator's cluster and the election. Tokens from different spaces
 * are never compared, and a fence rejects a claim from a space other than its own (S-1).
 *
 * @param cluster the coordinator's cluster id, as text
 */
public record TokenSpace(String cluster, ElectionName election) {
  @Override
  public String toString() {
    return cluster + "/" + election.value();
  }
}
