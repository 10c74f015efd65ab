package dev.incumbent.cli.command;

import dev.incumbent.cli.Waiting;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.LockNames;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --key}, which selects the election of a key in a lock group. */
final class KeyOption {
  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "ELECTION is a lock group. Use the election of this key, which others share.")
  private @Nullable String key;

  Optional<String> key() {
    return Optional.ofNullable(key);
  }

  /** The key's election, or without a key the election of that name. */
  ElectionName resolve(ElectionName name, Coordinator coordinator) {
    if (key == null) {
      return name;
    }
    String group = LockNames.requireGroup(group(name.value()));
    ElectionName narrow = LockNames.stripeOf(group, LockNames.keyText(key), false).election();
    ElectionName wide = LockNames.stripeOf(group, key, true).election();
    if (!CoordinatorWiring.of(coordinator).supportsWideLocks()
        || !Waiting.on(LockNames.isUsed(coordinator.elections(), group, true))) {
      return narrow;
    }
    if (Waiting.on(LockNames.isUsed(coordinator.elections(), group, false))) {
      throw new IllegalArgumentException(
          "lock group '%s' has been used with both widths, which do not exclude each other: instead of --key, name '%s' or '%s'"
              .formatted(group, narrow, wide));
    }
    return wide;
  }

  /** Also accepts a group as {@code list} prints it. */
  static String group(String name) {
    return name.replaceFirst("/lock/\\*$", "");
  }
}
