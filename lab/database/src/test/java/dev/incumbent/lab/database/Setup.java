package dev.incumbent.lab.database;

/** The application's database, and whether the elections are there or in the built-in cluster. */
enum Setup {
  POSTGRESQL,
  POSTGRESQL_AND_CLUSTER,
  MARIADB,
  MARIADB_AND_CLUSTER;

  boolean isPostgres() {
    return this == POSTGRESQL || this == POSTGRESQL_AND_CLUSTER;
  }

  boolean hasCluster() {
    return this == POSTGRESQL_AND_CLUSTER || this == MARIADB_AND_CLUSTER;
  }
}
