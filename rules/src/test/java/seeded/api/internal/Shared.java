package seeded.api.internal;

/** Internal, so it needs no entry. */
public interface Shared {}
