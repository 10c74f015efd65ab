package dev.incumbent.core.session;

/**
 * The cluster that a client belongs to for its whole life: the first that answers any of its
 * sessions.
 *
 * @param confirmed whether a strict majority of the client's addresses has ever named it
 */
public record AdoptedCluster(String id, boolean confirmed) {
  /** Keeps this cluster, and takes only its confirmation from a later finding. */
  public AdoptedCluster merge(AdoptedCluster later) {
    return !confirmed && id.equals(later.id) ? later : this;
  }
}
