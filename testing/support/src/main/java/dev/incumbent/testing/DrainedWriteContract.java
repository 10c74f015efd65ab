package dev.incumbent.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Closes a candidacy while its fenced write gets no reply. The work must return within its drain
 * bound, or the standby waits for the lease and the lock delay (S-3). Requires the module {@code
 * incumbent-test}, for its coordinator.
 */
@Timeout(120)
public abstract class DrainedWriteContract {
  /** The margin is a tenth of it. */
  private static final Duration TTL = Duration.ofSeconds(15);

  /** Creates and claims a fence whose timeout is longer than the TTL. */
  protected abstract void claim(Claim claim) throws Exception;

  /** Sends a write that gets no reply. */
  protected abstract void writeUnanswered(WriterIdentity writer) throws Exception;

  /** Writes, and fails unless the write has been applied. */
  protected abstract void writeCheckpoint(WriterIdentity writer) throws Exception;

  @Test
  public final void s3_endsAHangingWriteBeforeTheDefaultBoundAndSendsACheckpoint()
      throws Exception {
    closeDuringWrite(config -> config, this::writeCheckpoint);
  }

  @Test
  public final void s3_endsAHangingCheckpointBeforeAConfiguredBoundToo() throws Exception {
    closeDuringWrite(config -> config.drainBound(Duration.ofSeconds(6)), this::expectUnknown);
  }

  private void expectUnknown(WriterIdentity writer) {
    assertThat(catchThrowable(() -> writeUnanswered(writer)))
        .isInstanceOf(OutcomeUnknownException.class);
  }

  private void closeDuringWrite(UnaryOperator<CampaignConfig.Builder> options, Write checkpoint)
      throws Exception {
    String uri = "mem:" + UUID.randomUUID();
    CompletableFuture<Boolean> claimed = new CompletableFuture<>();
    CompletableFuture<Duration> leaseAtReturn = new CompletableFuture<>();
    var config = CampaignConfig.of(Leading.ORDERS, new CandidateName("leader"));
    try (Coordinator leader = Leading.connect(uri, TTL);
        Coordinator standby = Leading.connect(uri, TTL)) {
      Candidacy candidacy =
          leader.campaign(
              options.apply(config).lockDelay(Duration.ofHours(1)).build(),
              it -> {
                try {
                  claim(new Claim(it.space(), it.token(), it.grant(), it::remaining));
                  claimed.complete(true);
                  expectUnknown(WriterIdentity.of(it));
                  checkpoint.write(WriterIdentity.of(it));
                  leaseAtReturn.complete(it.remaining());
                } catch (Exception | AssertionError e) {
                  claimed.completeExceptionally(e);
                  leaseAtReturn.completeExceptionally(e);
                }
              });
      claimed.get();
      CompletableFuture<Leadership> next = Leading.lead(standby, "standby");

      candidacy.close();

      assertThat(leaseAtReturn).as("the work has returned").isDone();
      assertThat(leaseAtReturn.get()).isGreaterThan(TTL.dividedBy(3));
      assertThat(next.get(30, TimeUnit.SECONDS).remaining()).isPositive();
    }
  }

  private interface Write {
    void write(WriterIdentity writer) throws Exception;
  }
}
