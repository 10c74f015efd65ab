package dev.incumbent.lab.simulation.workload;

import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FenceRule;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.simulation.EnvironmentListener;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.Mutation;
import dev.incumbent.lab.simulation.Tally;
import dev.incumbent.lab.simulation.check.InvariantChecks;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The fenced storage that leaders write to, with one scope per fence. A write is either atomic with
 * its token check, or a transaction. A claim waits for open transactions, and aborts them if they
 * take too long.
 *
 * <p>A claim is answered through the caller's {@code reply}, which sends the answer back over the
 * network.
 */
public final class FencedStorage {
  /** How long a claim waits for open transactions before it aborts them. */
  private static final long EVICT_AFTER_NANOS = 60 * Scheduler.MILLI;

  /** A write that has passed its token check, but is not committed yet. */
  final class Transaction {
    private final Scope scope;
    private final FencingToken token;
    private final GrantId grant;
    private final long value;
    private boolean ended;

    private Transaction(Scope scope, FencingToken token, GrantId grant, long value) {
      this.scope = scope;
      this.token = token;
      this.grant = grant;
      this.value = value;
    }

    /** Commits the write, unless it was aborted. Returns whether it took effect. */
    boolean commit() {
      listener.onWrite(token, ended);
      if (ended) {
        return false;
      }
      invariants.fences().onWrite(scope.fence, token.value(), grant.toString(), value);
      end();
      return true;
    }

    /**
     * Ends the transaction, which aborts it unless it has committed, and unblocks waiting claims.
     */
    void end() {
      if (!ended) {
        ended = true;
        scope.transactions.remove(this);
        scope.processWaitingClaims();
      }
    }
  }

  private record WaitingClaim(Claim claim, Consumer<Optional<Failure>> reply) {}

  /** The state of one fence. */
  private final class Scope {
    private final String fence;
    private final List<Transaction> transactions = new ArrayList<>();
    private final List<WaitingClaim> waiting = new ArrayList<>();
    private long token;
    private String grant = "";

    Scope(String fence) {
      this.fence = fence;
    }

    private boolean admits(FencingToken offered, GrantId offeredGrant) {
      return mutation.fenceAdmits(FenceRule.admits(token, grant, offered, offeredGrant));
    }

    private void claim(Claim claim, Consumer<Optional<Failure>> reply) {
      if (transactions.isEmpty()) {
        reply.accept(tryClaim(claim));
        return;
      }
      if (claim.token().value() < token) {
        reply.accept(Optional.of(staleToken(claim.token())));
        return;
      }
      waiting.add(new WaitingClaim(claim, reply));
      machine.after(
          EVICT_AFTER_NANOS,
          () -> {
            if (!claim.remaining().get().isZero() && claim.token().value() > token) {
              List.copyOf(transactions).forEach(Transaction::end);
            }
          });
    }

    private void processWaitingClaims() {
      while (transactions.isEmpty() && !waiting.isEmpty()) {
        WaitingClaim next = waiting.remove(0);
        next.reply.accept(tryClaim(next.claim));
      }
    }

    private Optional<Failure> tryClaim(Claim claim) {
      boolean isRetry = claim.token().value() == token && claim.grant().toString().equals(grant);
      if (claim.token().value() <= token && !isRetry) {
        tally.count(Exercised.CLAIM_REFUSED);
        listener.onClaim(claim.token(), true);
        return Optional.of(staleToken(claim.token()));
      }
      if (!isRetry) {
        invariants.outages().onReplaced(fence, grant);
      }
      token = claim.token().value();
      grant = claim.grant().toString();
      invariants.fences().onClaim(fence, token, grant);
      invariants.promotions().onClaimed(claim, fence);
      listener.onClaim(claim.token(), false);
      return Optional.empty();
    }

    private Failure staleToken(FencingToken offered) {
      return Failure.staleToken("fence '" + fence + "'", offered.value(), token);
    }
  }

  private final Mutation mutation;
  private final InvariantChecks invariants;
  private final Tally tally;
  private final EnvironmentListener listener;
  private final SimMachine machine;
  private final TreeMap<String, Scope> scopes = new TreeMap<>();

  public FencedStorage(
      SimMachine machine,
      Mutation mutation,
      InvariantChecks invariants,
      Tally tally,
      EnvironmentListener listener) {
    this.mutation = mutation;
    this.invariants = invariants;
    this.tally = tally;
    this.listener = listener;
    this.machine = machine;
  }

  public SimMachine machine() {
    return machine;
  }

  private Scope scope(String fence) {
    return scopes.computeIfAbsent(fence, Scope::new);
  }

  public void claim(String fence, Claim claim, Consumer<Optional<Failure>> reply) {
    scope(fence).claim(claim, reply);
  }

  /** Whether that grant's claim is still the fence's latest. A waiting claim does not count. */
  public boolean confirms(String fence, FencingToken token, GrantId grant) {
    Scope scope = scope(fence);
    return mutation.fenceConfirms(FenceRule.admits(scope.token, scope.grant, token, grant));
  }

  /** Checks the token and writes atomically. Returns the failure if the write was rejected. */
  public Optional<Failure> write(String fence, FencingToken token, GrantId grant, long value) {
    Scope scope = scope(fence);
    if (!scope.admits(token, grant)) {
      tally.count(Exercised.STALE_WRITE_REFUSED);
      listener.onWrite(token, true);
      return Optional.of(scope.staleToken(token));
    }
    invariants.fences().onWrite(fence, token.value(), grant.toString(), value);
    listener.onWrite(token, false);
    return Optional.empty();
  }

  /** Checks the token, and opens a transaction that claims wait for. Returns null if rejected. */
  @Nullable Transaction beginTransaction(
      String fence, FencingToken token, GrantId grant, long value) {
    Scope scope = scope(fence);
    if (!scope.admits(token, grant)) {
      tally.count(Exercised.STALE_WRITE_REFUSED);
      listener.onWrite(token, true);
      return null;
    }
    Transaction transaction = new Transaction(scope, token, grant, value);
    scope.transactions.add(transaction);
    return transaction;
  }

  /** Aborts the open transactions of that grant. */
  public void abortTransactions(GrantId grant) {
    for (Scope scope : scopes.values()) {
      List.copyOf(scope.transactions).stream()
          .filter(it -> it.grant.equals(grant))
          .forEach(Transaction::end);
    }
  }
}
