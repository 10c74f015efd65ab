package dev.incumbent.client;

import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FenceRule;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Presents the coordinator's key-value store as a fence. Each write is checked against the
 * election's latest grant in the same replicated step, so the grant itself is the claim (S-3, S-4).
 * A client that received the grant and still holds it has nothing more to do. For any other client,
 * a claim is a linearizable read that checks whether the grant is still current.
 *
 * <p>Thread-safe. A claim blocks on the coordinator for at most the remaining validity of its
 * leadership.
 */
final class CoordinatorStoreFence implements Fence {
  private final SessionClient client;
  private volatile Optional<String> cluster = Optional.empty();

  CoordinatorStoreFence(SessionClient client) {
    this.client = client;
  }

  /** Whether the grant itself is that fence's claim, and the leadership is still valid. */
  static boolean isClaimed(Fence fence, Leadership leadership) {
    return fence instanceof CoordinatorStoreFence own
        && own.client.holds(leadership.election(), leadership.token(), leadership.grant());
  }

  @Override
  public String name() {
    return "incumbent-store";
  }

  @Override
  public boolean hasScopePerElection() {
    return true;
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    requireTime(claim);
    if (client.holds(claim.space().election(), claim.token(), claim.grant())) {
      return;
    }
    String own = cluster(claim);
    if (!own.equals(claim.space().cluster())) {
      throw Failure.rejected(
              "token space", claim.space().toString(), "a token space of cluster '" + own + "'")
          .toException();
    }
    Query query = new Query.Election(claim.space().election());
    Optional<ElectionView> view =
        ReplyMapping.page(await(claim, ReplyMapping.ask(client, query, Freshness.LINEARIZABLE)))
            .elections()
            .stream()
            .map(Listed::view)
            .findFirst();
    refusal(claim, view).ifPresent(CoordinatorStoreFence::raise);
  }

  private String cluster(Claim claim) throws InterruptedException {
    if (cluster.isEmpty()) {
      ServerMessage.ReadAnswer answer =
          await(claim, ReplyMapping.ask(client, new Query.NodeStatus(), Freshness.STALE));
      cluster = Optional.of(ReplyMapping.status(answer.answer()).cluster());
    }
    return cluster.orElseThrow();
  }

  private static Optional<Failure> refusal(Claim claim, Optional<ElectionView> view) {
    if (view.isEmpty()) {
      return Optional.of(
          Failure.rejected(
              "election",
              claim.space().toString(),
              "one in which the coordinator has granted a token"));
    }
    Optional<ElectionView.Holder> holder = view.get().holder();
    long highWater =
        holder
            .map(h -> h.token().value())
            .or(() -> view.get().history().stream().findFirst().map(p -> p.token().value()))
            .orElse(0L);
    String grant = holder.map(h -> h.grant().toString()).orElse("");
    if (FenceRule.admits(highWater, grant, claim.token(), claim.grant())) {
      return Optional.empty();
    }
    boolean another = holder.isPresent() && highWater == claim.token().value();
    return Optional.of(
        another || highWater > claim.token().value()
            ? Failure.staleToken(where(claim), claim.token().value(), highWater)
            : lost(claim, "is not current: the latest grant has token " + highWater));
  }

  private static <T> T await(Claim claim, CompletableFuture<T> answer) throws InterruptedException {
    try {
      return answer.get(claim.remaining().get().toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      throw lost(claim, "ran out of time before the coordinator replied").toException();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IncumbentException refused) {
        throw refused;
      }
      throw new IllegalStateException("the coordinator could not be queried", e.getCause());
    }
  }

  private static void requireTime(Claim claim) {
    if (claim.remaining().get().isZero()) {
      raise(lost(claim, "has no time left"));
    }
  }

  private static void raise(Failure failure) {
    throw failure.toException();
  }

  private static Failure lost(Claim claim, String why) {
    return new Failure(
        FailureCode.LEADERSHIP_LOST,
        "the leadership of " + where(claim) + " with token " + claim.token() + " " + why,
        claim.token().toString(),
        "");
  }

  private static String where(Claim claim) {
    return "election '" + claim.space().election() + "'";
  }
}
