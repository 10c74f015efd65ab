package dev.incumbent.shards;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This member does not own the shard, so the work did not start. Forward the request to {@link
 * #owner}, or retry shortly if there is none. Its code is {@link FailureCode#NOT_LEADER}.
 */
public final class NotOwnerException extends IncumbentException {
  private static final long serialVersionUID = 1L;

  private final int shard;
  private final @Nullable ShardOwner owner;

  NotOwnerException(String group, int shard, Optional<ShardOwner> owner) {
    super(
        Failure.of(
            FailureCode.NOT_LEADER,
            "This member does not own shard %s of '%s'. %s"
                .formatted(shard, group, ShardOwner.describe(owner))));
    this.shard = shard;
    this.owner = owner.orElse(null);
  }

  /** The shard's number. */
  public int shard() {
    return shard;
  }

  /** The last known owner, which is never this member; empty while the shard is moving. */
  public Optional<ShardOwner> owner() {
    return Optional.ofNullable(owner);
  }
}
