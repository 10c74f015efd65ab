package seeded.api.internal;

/** Internal, but in a signature of the API. */
public interface Exposed {}
