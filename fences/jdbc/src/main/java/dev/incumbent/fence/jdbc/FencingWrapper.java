package dev.incumbent.fence.jdbc;

import javax.sql.DataSource;

/** A data source that fences another. A fence that does its own check uses that one instead. */
interface FencingWrapper {
  DataSource unfenced();

  static DataSource remove(DataSource dataSource) {
    return dataSource instanceof FencingWrapper fenced ? fenced.unfenced() : dataSource;
  }
}
