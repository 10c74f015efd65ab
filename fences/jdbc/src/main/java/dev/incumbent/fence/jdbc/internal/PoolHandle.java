package dev.incumbent.fence.jdbc.internal;

import java.sql.Connection;

/**
 * A fenced connection unwraps to this type, so that the starter can evict it from its pool.
 *
 * @param connection the connection below the fence; never write through it
 */
public record PoolHandle(Connection connection) {}
