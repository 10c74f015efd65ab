package dev.incumbent.lab.simulation.renewals.port;

import java.nio.ByteBuffer;

/** A stored record. Its body is the whole array behind the buffer, and is never modified. */
public record Row(long version, long token, String holder, ByteBuffer body) {}
