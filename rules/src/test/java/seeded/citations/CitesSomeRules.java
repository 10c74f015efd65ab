package seeded.citations;

/** Mentions S-1 and S-2, but has a test for neither. */
final class CitesSomeRules {
  void s10_s11_citesTwoRules() {}

  public void a1_citesARuleAsAKitDoes() {}

  // void s2_wasRemoved() {}
}
