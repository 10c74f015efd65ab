package seeded.api;

/** Public, and neither listed nor internal. */
public interface Accident {}
