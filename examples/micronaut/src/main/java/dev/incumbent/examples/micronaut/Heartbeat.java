package dev.incumbent.examples.micronaut;

import io.micronaut.core.annotation.Nullable;
import io.micronaut.data.annotation.GeneratedValue;
import io.micronaut.data.annotation.Id;
import io.micronaut.data.annotation.MappedEntity;
import io.micronaut.data.jdbc.annotation.JdbcRepository;
import io.micronaut.data.model.query.builder.sql.Dialect;
import io.micronaut.data.repository.CrudRepository;

/** A sign of life from the leader with this token. */
@MappedEntity
public record Heartbeat(@Id @GeneratedValue @Nullable Long id, long token) {
  @JdbcRepository(dialect = Dialect.POSTGRES)
  interface Repository extends CrudRepository<Heartbeat, Long> {}
}
