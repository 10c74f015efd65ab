package dev.incumbent.cli.fence;

import dev.incumbent.spi.FenceSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that locate a fence in any store. */
final class FenceOptions {
  static final String FOOTER =
      "A database's password is read from $" + DatabaseUrl.PASSWORD + "[_FILE].";

  @Option(
      names = "--url",
      required = true,
      paramLabel = "URI",
      description =
          "The fence's URI: jdbc:, file:, redis:, mongodb:, s3:, kafka:, etcd: or zookeeper:.")
  private String url = "";

  @Option(
      names = "--scope",
      paramLabel = "SCOPE",
      description = "The fence's scope. Required for a database.")
  private @Nullable String scope;

  @Option(names = "--user", paramLabel = "NAME", description = "The database user.")
  private @Nullable String user;

  @Option(
      names = "--schema",
      paramLabel = "NAME",
      description = "The schema of the fence's table. Default: the connection's current schema.")
  private @Nullable String schema;

  FenceLocation location() {
    FenceLocation location = FenceLocation.of(url);
    location = scope == null ? location : location.withDefault(FenceSettings.SCOPE, scope);
    location = user == null ? location : location.withDefault(FenceSettings.USER, user);
    return schema == null ? location : location.withDefault(FenceSettings.SCHEMA, schema);
  }
}
