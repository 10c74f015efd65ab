package dev.incumbent.fence.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.coordinators.etcd.EtcdTransactions;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.fencing.CompareAndSetFence;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.threads.internal.WriteDeadline;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A fence for etcd transactions. A leader writes with {@link #txn(Leadership, List, List, List)},
 * whichever coordinator holds its election.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-3">S-3 and S-4</a>. The record is one key,
 * and each write and claim compares its whole value. Versions and revisions are not used, because
 * they can repeat after a deletion or a restore. No write is applied twice.
 *
 * <p>Not guaranteed: fencing of writes that bypass this class, or across a restore of etcd.
 *
 * <p>Thread-safe. Methods block, so do not call them from a jetcd listener or callback.
 *
 * <p>jetcd queues a request while it is disconnected, so an outage usually gives an unknown
 * outcome, as does a full etcd. The check counts towards etcd's {@code --max-txn-ops}, 128 by
 * default, and so does the nesting of the else branch.
 *
 * <p>jetcd's {@code autoRetry} is off, so a transaction is repeated only after etcd has rejected
 * its auth token. etcd has no clock for keys, so the time of a claim is unknown.
 *
 * <p>The fence does not protect reads outside its transactions. A key with an etcd lease is deleted
 * when that lease ends, regardless of the current leader. A failover keeps the fence, unless the
 * members run with {@code --unsafe-no-fsync}.
 */
public final class EtcdFence extends CompareAndSetFence {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Op[] NOTHING = {};

  private final EtcdTransactions transactions;
  private final ByteSequence key;

  EtcdFence(EtcdTransactions transactions, String name, Duration timeout) {
    super(name, transactions.label(), timeout);
    this.transactions = transactions;
    this.key = ByteSequence.from(transactions.key(), UTF_8);
  }

  /**
   * Returns the fence at {@code key}, without contacting etcd. Its name is {@code etcd:} followed
   * by the key.
   *
   * <p>If the client has a namespace, include it in the fence's URI on the command line.
   *
   * @param client the application's client, which the fence never closes. Its namespace also
   *     applies to the fence's key
   */
  public static EtcdFence of(Client client, String key) {
    return of(client, key, defaultName(key));
  }

  /**
   * Returns the fence at {@code key}, without contacting etcd.
   *
   * @param name the fence's name within its election, which all candidates must agree on
   */
  public static EtcdFence of(Client client, String key, String name) {
    return new EtcdFence(
        EtcdTransactions.of(client, Names.require("fence key", key)), name, TIMEOUT);
  }

  static String defaultName(String key) {
    return "etcd:" + key;
  }

  /** Like {@link #txn(Leadership, List, List, List)}, without conditions of your own. */
  public TxnResponse write(Leadership leadership, Op... operations) {
    return txn(leadership, List.of(), List.of(operations), List.of());
  }

  /**
   * Runs {@code then} if all conditions hold, and {@code otherwise} if not, in one transaction with
   * the token check. Both branches are fenced. The leadership is not released until this returns
   * (S-5). It waits for up to 5 s, but only while the lease is valid.
   *
   * @return the results of the branch that ran. If {@code isSucceeded()} is false, one of your
   *     conditions failed, the token was current, and the response's own header is empty
   * @throws dev.incumbent.error.StaleTokenException if another grant has claimed the fence; nothing
   *     was written
   * @throws dev.incumbent.error.LeadershipLostException if the leadership has ended or was asked to
   *     stop, or the fence is below its token; nothing was written
   * @throws dev.incumbent.error.RejectedException if the fence is missing or belongs to another
   *     token space, or etcd rejected the transaction or denied access; nothing was written
   * @throws dev.incumbent.error.UnavailableException if etcd was unreachable or overloaded; nothing
   *     was written
   * @throws dev.incumbent.error.OutcomeUnknownException if the reply did not arrive, or the thread
   *     was interrupted; the transaction is applied at most once, and not after the next claim
   */
  public TxnResponse txn(
      Leadership leadership, List<Cmp> conditions, List<Op> then, List<Op> otherwise) {
    return whileLeading(
        leadership, () -> txn(WriterIdentity.of(leadership), conditions, then, otherwise));
  }

  /**
   * Like {@link #txn(Leadership, List, List, List)}, for a writer whose leadership is held
   * elsewhere, or {@linkplain WriterIdentity#of(Leadership) was asked to stop}.
   */
  public TxnResponse txn(
      WriterIdentity writer, List<Cmp> conditions, List<Op> then, List<Op> otherwise) {
    var _ = writer.requireMillisLeft("nothing was written");
    Cmp current = hasValue(claimedBy(writer));
    Cmp[] own = conditions.toArray(Cmp[]::new);
    // The outer Else also runs for a stale token, so the user's Else needs the check again.
    Op ownElse = Op.txn(own, NOTHING, otherwise.toArray(Op[]::new));
    Op fencedElse = Op.txn(new Cmp[] {current}, new Op[] {ownElse}, new Op[] {readRecord()});
    TxnResponse response =
        transactions.write(
            txn -> txn.If(current).If(own).Then(then.toArray(Op[]::new)).Else(fencedElse),
            new WriteDeadline(timeout(), writer.remaining()));
    if (response.isSucceeded()) {
      return response;
    }
    TxnResponse checked = response.getTxnResponses().getFirst();
    if (checked.isSucceeded()) {
      return checked.getTxnResponses().getFirst();
    }
    throw rejection(state(checked), writer);
  }

  @Override
  protected Optional<FenceState> read(Duration atMost) {
    return state(transactions.read(txn -> txn.Then(readRecord()), atMost));
  }

  @Override
  protected boolean compareAndSet(Optional<FenceState> expected, FenceState next, Duration atMost) {
    Cmp unchanged =
        expected
            .map(this::hasValue)
            .orElseGet(() -> new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0)));
    Op put = Op.put(key, value(next), PutOption.DEFAULT);
    return transactions
        .write(txn -> txn.If(unchanged).Then(put), WriteDeadline.after(atMost))
        .isSucceeded();
  }

  private Op readRecord() {
    return Op.get(key, GetOption.DEFAULT);
  }

  private Optional<FenceState> state(TxnResponse response) {
    return response.getGetResponses().getFirst().getKvs().stream()
        .findFirst()
        .map(found -> decode(found.getValue().toString(UTF_8), Optional.empty()));
  }

  /** A comparison of values fails for a missing key. */
  private Cmp hasValue(FenceState state) {
    return new Cmp(key, Cmp.Op.EQUAL, CmpTarget.value(value(state)));
  }

  private static ByteSequence value(FenceState state) {
    return ByteSequence.from(encode(state), UTF_8);
  }

  /** Closes the connection if the fence was opened by URI. */
  @Override
  public void close() {
    transactions.close();
  }
}
