package dev.incumbent.fence.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.coordinators.zookeeper.InheritedAcl;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.threads.internal.WriteDeadline;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.apache.zookeeper.data.Stat;

/**
 * Sends a fence's requests, each with a timeout. Only reads are repeated: writes use the plain
 * ZooKeeper handle, which never resends a request.
 *
 * <p>Thread-safe. Replies arrive on the session's event thread, which must not call these methods.
 */
final class FenceRequests {
  private static final long RETRY_MILLIS = 50;
  private static final Set<Code> DISCONNECTED = Set.of(Code.CONNECTIONLOSS, Code.SESSIONEXPIRED);

  /** Names, because the 3.6 client lacks some of these codes. */
  private static final Set<String> DENIED =
      Set.of("NOAUTH", "AUTHFAILED", "INVALIDACL", "QUOTAEXCEEDED");

  /** A server returns these for a whole request, before it runs any part of it. */
  private static final Set<String> NOT_RUN = Set.of("THROTTLEDOP", "NOTREADONLY");

  private static final int REQUEST_HEADER_BYTES = 8;

  /** Precedes each operation of a transaction, and follows the last. */
  private static final int OPERATION_HEADER_BYTES = 9;

  /** A node's data and metadata. */
  record NodeContent(String text, Stat stat) {}

  /** The reply to a transaction: applied if the code is {@code OK}, and otherwise not applied. */
  record MultiReply(Code code, List<OpResult> results) {
    /** Returns the index of the operation that failed, or -1. */
    int failedAt() {
      for (int at = 0; at < results.size(); at++) {
        if (results.get(at) instanceof OpResult.ErrorResult error
            && error.getErr() == code.intValue()) {
          return at;
        }
      }
      return -1;
    }
  }

  private record ReadReply(Code code, Optional<NodeContent> node) {}

  private final Callable<ZooKeeper> sessions;
  private final Runnable denied;
  private final String scope;

  FenceRequests(Callable<ZooKeeper> sessions, Runnable denied, String scope) {
    this.sessions = sessions;
    this.denied = denied;
    this.scope = scope;
  }

  /** Reads a node after a {@code sync}. Empty if it does not exist. */
  Optional<NodeContent> read(String path, Duration atMost) {
    return read(path, WriteDeadline.after(atMost));
  }

  private Optional<NodeContent> read(String path, WriteDeadline deadline) {
    try {
      while (true) {
        ReadReply reply = deadline.await(sendRead(path));
        if (reply.code() == Code.OK || reply.code() == Code.NONODE) {
          return reply.node();
        }
        if (!DISCONNECTED.contains(reply.code()) || deadline.hasPassed()) {
          throw notApplied(reply.code());
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    } catch (ExecutionException | TimeoutException _) {
      throw unavailable("ZooKeeper did not respond in time");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unavailable("the thread was interrupted");
    }
  }

  private CompletableFuture<ReadReply> sendRead(String path) {
    ZooKeeper session = session();
    CompletableFuture<ReadReply> reply = new CompletableFuture<>();
    // A session's requests are answered in order, so the read need not wait for the sync's reply.
    session.sync(
        path,
        (code, _, _) -> {
          if (code(code) != Code.OK) {
            reply.complete(new ReadReply(code(code), Optional.empty()));
          }
        },
        null);
    session.getData(
        path,
        false,
        (code, _, _, data, stat) -> {
          String text = data == null ? "" : new String(data, UTF_8);
          Optional<NodeContent> node =
              Optional.ofNullable(stat).map(it -> new NodeContent(text, it));
          reply.complete(new ReadReply(code(code), node));
        },
        null);
    return reply;
  }

  /** Reads the ACL that a new node copies from its parent. */
  InheritedAcl inherit(String node, boolean isPrivate, Duration atMost) {
    try {
      return WriteDeadline.after(atMost)
          .await(InheritedAcl.of(session(), InheritedAcl.parent(node), isPrivate));
    } catch (ExecutionException | TimeoutException e) {
      throw e.getCause() instanceof KeeperException failure
          ? notApplied(failure.code())
          : unavailable("ZooKeeper did not respond in time");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unavailable("the thread was interrupted");
    }
  }

  /** Gives a node its parent's ACL in the background. A failure is ignored. */
  void updateAcl(String node, boolean isPrivate) {
    ZooKeeper session = session();
    var _ =
        InheritedAcl.of(session, InheritedAcl.parent(node), isPrivate)
            .thenCompose(acl -> acl.update(session, node));
  }

  /**
   * A server closes the connection of a larger request, which fails all of the client's calls. The
   * client does not reveal its chroot, so the bytes that it adds to each path are not counted.
   */
  private void requireFit(List<Op> operations) {
    DataOutputStream counter = new DataOutputStream(OutputStream.nullOutputStream());
    try {
      for (Op operation : operations) {
        operation.toRequestRecord().serialize(new BinaryOutputArchive(counter), "request");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    long bytes =
        REQUEST_HEADER_BYTES + OPERATION_HEADER_BYTES * (operations.size() + 1L) + counter.size();
    int limit =
        session()
            .getClientConfig()
            .getInt(ZKConfig.JUTE_MAXBUFFER, ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT);
    if (bytes > limit) {
      String message =
          "the write to fence scope '%s' was not sent: it has %s bytes, and the client's"
              + " jute.maxbuffer is %s. Split it, or raise that limit on the servers and the client";
      throw Failure.of(FailureCode.REJECTED, message.formatted(scope, bytes, limit)).toException();
    }
  }

  /** Sends a transaction once. Throws if ZooKeeper did not reply with a result per operation. */
  MultiReply multi(List<Op> operations, WriteDeadline deadline) {
    requireFit(operations);
    if (!session().getState().isConnected()) {
      // A write that is queued while connecting would fail with an unknown outcome.
      var _ = read(operations.getFirst().getPath(), deadline);
      if (deadline.hasPassed()) {
        throw unavailable("connecting took too long");
      }
    }
    CompletableFuture<MultiReply> sent = new CompletableFuture<>();
    session()
        .multi(
            operations,
            (code, _, _, results) ->
                sent.complete(new MultiReply(code(code), results == null ? List.of() : results)),
            null);
    MultiReply reply;
    try {
      reply = deadline.await(sent);
    } catch (ExecutionException | TimeoutException _) {
      throw unknown("ZooKeeper did not respond in time");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unknown("the thread was interrupted");
    }
    if (reply.code() == Code.OK || reply.failedAt() >= 0) {
      return reply;
    }
    throw NOT_RUN.contains(reply.code().name())
        ? notApplied(reply.code())
        : unknown(explain(reply.code()));
  }

  private ZooKeeper session() {
    try {
      return sessions.call();
    } catch (Exception e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw unavailable("there is no ZooKeeper session: " + e.getMessage());
    }
  }

  /** Returns the exception for a request that ZooKeeper did not apply. */
  IncumbentException notApplied(Code code) {
    if (!DENIED.contains(code.name())) {
      return unavailable(explain(code));
    }
    denied.run();
    String remedy =
        code.name().equals("QUOTAEXCEEDED")
            ? "Raise the quota"
            : "Check the user, the password and the node's ACL";
    String message = "ZooKeeper denied access to fence scope '%s' (%s). %s";
    // With digest authentication, a wrong password shows only as NOAUTH.
    boolean isLogin = code == Code.AUTHFAILED || code == Code.NOAUTH;
    return RefusedLogin.rejection(message.formatted(scope, code, remedy), isLogin).toException();
  }

  private IncumbentException unavailable(String why) {
    String message = "cannot reach fence scope '" + scope + "': " + why;
    return Failure.of(FailureCode.UNAVAILABLE, message).toException();
  }

  private IncumbentException unknown(String why) {
    String message = "the outcome of the write to fence scope '" + scope + "' is unknown: " + why;
    return Failure.of(FailureCode.OUTCOME_UNKNOWN, message).toException();
  }

  private static String explain(Code code) {
    return DISCONNECTED.contains(code)
        ? "the connection to ZooKeeper was lost or could not be established"
        : "ZooKeeper returned " + code;
  }

  private static Code code(int number) {
    return Objects.requireNonNullElse(Code.get(number), Code.SYSTEMERROR);
  }
}
