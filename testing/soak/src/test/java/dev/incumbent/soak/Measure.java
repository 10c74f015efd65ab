package dev.incumbent.soak;

/**
 * One quantity of a process or a store.
 *
 * @param detail the class or table that is counted, or empty
 */
record Measure(String subject, Kind kind, String detail) {
  /** What is counted, and the least increase over two intervals that counts as growth. */
  enum Kind {
    /** Less than one object per cycle, or per renewal of an idle process. */
    INSTANCES("instances", 8),
    /** Of all types. */
    OBJECTS("live objects", 16),
    /** Detects a growing array or buffer, which adds no object. */
    HEAP_BYTES("live bytes", 16 << 10),
    /** Only reported, because it follows the collector and the compiler. */
    RESIDENT_BYTES("resident bytes", Long.MAX_VALUE),
    THREADS("threads", 2),
    /** Goroutines, or an event loop's timers and handles. */
    TASKS("tasks", 2),
    DESCRIPTORS("descriptors", 2),
    CHILDREN("child processes", 2),
    CONNECTIONS("connections", 2),
    LOG_BYTES("log bytes", 2),
    /** Counters gain digits. */
    STORED_BYTES("stored bytes", 64),
    ROWS("rows", 2);

    final String label;
    final long threshold;

    Kind(String label, long threshold) {
      this.label = label;
      this.threshold = threshold;
    }
  }

  Measure(String subject, Kind kind) {
    this(subject, kind, "");
  }

  @Override
  public String toString() {
    return subject + ": " + kind.label + (detail.isEmpty() ? "" : " of " + detail);
  }
}
