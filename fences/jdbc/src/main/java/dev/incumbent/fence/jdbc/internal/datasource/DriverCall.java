package dev.incumbent.fence.jdbc.internal.datasource;

import org.jspecify.annotations.Nullable;

/** A statement's execution. */
interface DriverCall {
  @Nullable Object run() throws Throwable;
}
