package seeded.api.internal.below;

/** Neither its package's name nor the parent package's mark makes it internal. */
public interface Unmarked {}
