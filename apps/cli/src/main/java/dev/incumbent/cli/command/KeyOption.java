package dev.incumbent.cli.command;

import dev.incumbent.election.ElectionName;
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
  ElectionName resolve(String name) {
    return key == null
        ? new ElectionName(name)
        : LockNames.stripeOf(LockNames.requireGroup(group(name)), LockNames.keyText(key))
            .election();
  }

  /** Also accepts a group as {@code list} prints it. */
  static String group(String name) {
    return name.replaceFirst("/lock/\\*$", "");
  }
}
