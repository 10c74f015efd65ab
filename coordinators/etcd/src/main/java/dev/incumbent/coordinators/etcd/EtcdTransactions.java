package dev.incumbent.coordinators.etcd;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.threads.internal.WriteDeadline;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Txn;
import io.etcd.jetcd.kv.TxnResponse;
import io.grpc.Status;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jetbrains.annotations.ApiStatus;

/**
 * Runs the etcd fence's transactions, using the coordinator's URI, login, TLS and classification of
 * errors. It is not an API for applications.
 *
 * <p>No transaction is applied twice. Unless {@code TxnOption} enables it, jetcd repeats one only
 * after etcd has rejected its auth token.
 *
 * <p>Thread-safe. An interrupted call keeps the thread's interrupt status.
 */
@ApiStatus.Internal
public final class EtcdTransactions implements AutoCloseable {
  private final Function<UnaryOperator<Txn>, CompletableFuture<TxnResponse>> sender;
  private final Runnable closer;
  private final String key;
  private final String label;
  private final EtcdErrors errors;

  private EtcdTransactions(
      Function<UnaryOperator<Txn>, CompletableFuture<TxnResponse>> sender,
      Runnable closer,
      String key,
      String label) {
    this.sender = sender;
    this.closer = closer;
    this.key = key;
    this.label = label;
    this.errors = new EtcdErrors(label, "the key " + key + " and on the keys that it writes");
  }

  /** Uses the application's client, and never closes it. */
  public static EtcdTransactions of(Client client, String key) {
    return new EtcdTransactions(
        work -> work.apply(client.getKVClient().txn()).commit(), () -> {}, key, key);
  }

  /**
   * Parses a fence's URI, and connects on first use.
   *
   * @throws IllegalArgumentException if the URI is invalid or has no path
   */
  public static EtcdTransactions of(CoordinatorUri uri, FenceSettings settings) {
    URI parsed = uri.toUri("fence");
    EtcdAddress address;
    try {
      address = EtcdAddress.of(parsed, settings.environment());
    } catch (IllegalArgumentException e) {
      String message = String.valueOf(e.getMessage());
      throw new IllegalArgumentException(
          message.replaceFirst("^coordinator", "fence").replace("[/PREFIX]", "/KEY"), e);
    }
    if (parsed.getPath().length() < 2) {
      throw new IllegalArgumentException(
          "fence '" + uri + "' has no key: expected etcd://HOST[:PORT]/KEY");
    }
    EtcdConnection connection = new EtcdConnection(address, settings.timeout());
    return new EtcdTransactions(
        connection::commit, connection::close, address.prefix(), address.label());
  }

  /** Returns the fence's key. */
  public String key() {
    return key;
  }

  /** Returns the fence's location, without secrets. */
  public String label() {
    return label;
  }

  /** Runs a transaction that changes nothing. */
  public TxnResponse read(UnaryOperator<Txn> work, Duration atMost) {
    return await(
        work, WriteDeadline.after(atMost), failure -> errors.unreadable("the fence", failure));
  }

  /** Runs a transaction that writes. */
  public TxnResponse write(UnaryOperator<Txn> work, WriteDeadline deadline) {
    return await(work, deadline, this::writeFailure);
  }

  private IncumbentException writeFailure(Throwable failure) {
    String what = "the fenced data";
    if (EtcdErrors.isAbsent(failure)) {
      String reason = Status.fromThrowable(failure).getDescription();
      return new RejectedException(
          Failure.of(FailureCode.REJECTED, reason + " (" + label + ": nothing was written)"),
          failure);
    }
    // etcd also reports a full database for a write that it has applied.
    return EtcdErrors.isFull(failure)
        ? errors.unknown(what, failure)
        : errors.unwritten(what, failure);
  }

  private TxnResponse await(
      UnaryOperator<Txn> work,
      WriteDeadline deadline,
      Function<Throwable, IncumbentException> classify) {
    Throwable failure;
    try {
      return deadline.await(sender.apply(work));
    } catch (ExecutionException e) {
      failure = Objects.requireNonNullElse(e.getCause(), e);
    } catch (TimeoutException e) {
      failure = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failure = e;
    }
    IncumbentException error = classify.apply(failure);
    throw error instanceof StoreDeniedException
        ? new RejectedException(RefusedLogin.rejection(error.failure().message(), true), failure)
        : error;
  }

  @Override
  public void close() {
    closer.run();
  }
}
