package dev.incumbent.election.internal;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.error.Failure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Rejects oversized metadata before a candidacy keeps it, and its next campaign is rejected. */
public final class MetadataLimit {
  private MetadataLimit() {}

  /** Starts the update, or returns a stage that has failed as the coordinator would fail it. */
  public static CompletionStage<Void> guard(
      Bytes metadata, Supplier<CompletionStage<Void>> update) {
    int max = CampaignConfig.MAX_METADATA_BYTES;
    return metadata.length() <= max
        ? update.get()
        : CompletableFuture.failedStage(
            Failure.rejected("metadata bytes", Integer.toString(metadata.length()), "0 to " + max)
                .toException());
  }
}
