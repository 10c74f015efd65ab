package dev.incumbent.cluster.engine;

import java.io.IOException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Appends entries to the log in the order of submission, and reports their outcomes.
 *
 * <p>An entry is reported as refused only if it is provably in no log. Ratis calls {@link
 * #onAppend} on the submitting thread just before every append, so an entry that failed without
 * that call was not appended. Its error codes prove nothing: it returns "not leader" and "resource
 * unavailable" for entries that it has appended.
 *
 * <p>Threads: any thread may call {@link #submit}. The first caller appends its own entry, and
 * those that others submit in the meantime. Ratis may block it; see {@link Engine#submit}.
 */
final class Submitter {

  private static final System.Logger LOG = System.getLogger(Submitter.class.getName());

  private final EngineLimits limits;
  private final Queue<Submission> queue = new ConcurrentLinkedQueue<>();
  private final ReentrantLock turn = new ReentrantLock();
  private final AtomicInteger outstanding = new AtomicInteger();
  private final ClientId clientId = ClientId.randomId();
  private final LatencyHistogram latency = new LatencyHistogram();
  private volatile boolean closed;
  private volatile Optional<RaftServer.Division> division = Optional.empty();

  /** Guarded by {@link #turn}, as {@link #appended} is. */
  private long nextCallId;

  private boolean appended;

  Submitter(EngineLimits limits) {
    this.limits = limits;
  }

  private record Submission(
      Message message, long startNanos, CompletableFuture<SubmitOutcome> future) {}

  void start(RaftServer.Division started) {
    division = Optional.of(started);
    takeAll();
  }

  CompletionStage<SubmitOutcome> submit(byte[] entry) {
    if (entry.length > limits.maxEntryBytes()) {
      return refused(
          "an entry of %s bytes exceeds the limit of %s"
              .formatted(entry.length, limits.maxEntryBytes()));
    }
    if (outstanding.incrementAndGet() > limits.maxOutstanding()) {
      outstanding.decrementAndGet();
      return refused(limits.maxOutstanding() + " submissions are already outstanding");
    }
    Message message = Message.valueOf(UnsafeByteOperations.unsafeWrap(entry));
    CompletableFuture<SubmitOutcome> future = new CompletableFuture<>();
    CompletableFuture<SubmitOutcome> counted =
        future.whenComplete((_, _) -> outstanding.decrementAndGet());
    queue.add(new Submission(message, System.nanoTime(), future));
    takeAll();
    return counted;
  }

  LatencyHistogram latency() {
    return latency;
  }

  /**
   * Called just before an append. A thread that does not hold the lock is appending another kind of
   * entry.
   */
  void onAppend() {
    if (turn.isHeldByCurrentThread()) {
      appended = true;
    }
  }

  /** Refuses all entries that have not been passed to Ratis yet. */
  void close() {
    closed = true;
    takeAll();
  }

  /** Drains the queue. It checks again after unlocking, so that no entry is left behind. */
  private void takeAll() {
    while (isReady() && !queue.isEmpty() && !turn.isHeldByCurrentThread() && turn.tryLock()) {
      try {
        for (Submission next = queue.poll(); next != null; next = queue.poll()) {
          take(next);
        }
      } finally {
        turn.unlock();
      }
    }
  }

  private boolean isReady() {
    return closed || division.isPresent();
  }

  private void take(Submission submission) {
    if (closed) {
      submission.future().complete(new SubmitOutcome.Refused(Optional.empty(), "closed"));
      return;
    }
    RaftServer.Division node = division.orElseThrow();
    DivisionInfo info = node.getInfo();
    if (!info.isLeader() || !info.isLeaderReady()) {
      submission.future().complete(refusal(node, info.isLeader() ? "not ready" : "not the leader"));
      return;
    }
    appended = false;
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = ((RaftClientAsynchronousProtocol) node).submitClientRequestAsync(request(submission));
    } catch (IOException | RuntimeException e) {
      submission.future().complete(failure(node, appended, e));
      return;
    }
    boolean inLog = appended;
    var _ = reply.whenComplete((answer, error) -> answer(submission, answer, error, inLog));
  }

  private RaftClientRequest request(Submission submission) {
    RaftServer.Division node = division.orElseThrow();
    return RaftClientRequest.newBuilder()
        .setClientId(clientId)
        .setServerId(node.getId())
        .setGroupId(node.getMemberId().getGroupId())
        .setCallId(nextCallId++)
        .setMessage(submission.message())
        .setType(RaftClientRequest.writeRequestType())
        .build();
  }

  private void answer(
      Submission submission, RaftClientReply reply, Throwable error, boolean inLog) {
    RaftServer.Division node = division.orElseThrow();
    if (error != null) {
      submission.future().complete(failure(node, inLog, error));
    } else if (reply.isSuccess()) {
      latency.record(System.nanoTime() - submission.startNanos());
      long term = MachineAdapter.decodeTerm(reply.getMessage());
      submission.future().complete(new SubmitOutcome.Applied(term, reply.getLogIndex()));
    } else {
      submission.future().complete(failure(node, inLog, reply.getException()));
    }
  }

  private static SubmitOutcome failure(RaftServer.Division node, boolean inLog, Throwable why) {
    String line = why.getClass().getSimpleName() + ": " + why.getMessage();
    LOG.log(System.Logger.Level.DEBUG, "Submission failed, appended={0}: {1}", inLog, line);
    return inLog ? new SubmitOutcome.Unknown(line) : refusal(node, line);
  }

  private static SubmitOutcome refusal(RaftServer.Division node, String why) {
    Optional<String> hint =
        Optional.ofNullable(node.getInfo().getLeaderId())
            .filter(leader -> !leader.equals(node.getId()))
            .map(Object::toString);
    return new SubmitOutcome.Refused(hint, why);
  }

  private static CompletionStage<SubmitOutcome> refused(String why) {
    return CompletableFuture.completedFuture(new SubmitOutcome.Refused(Optional.empty(), why));
  }
}
