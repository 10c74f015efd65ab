package dev.incumbent.fence.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.incumbent.coordinators.s3.RequestProxy;
import dev.incumbent.coordinators.s3.S3Server;
import dev.incumbent.coordinators.s3.SeaweedServer;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** A new fence in a shared server. Its content has one line for each applied write. */
final class S3Scope implements AutoCloseable {
  final S3Server server;
  final String key = UUID.randomUUID() + "/state";
  private final Queue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();
  private final TcpProxy wire;
  final S3Fence fence;

  S3Scope() throws IOException {
    this(SeaweedServer.shared());
  }

  S3Scope(S3Server server) throws IOException {
    this.server = server;
    this.wire = closedLater(new TcpProxy(server.port()));
    this.fence = open("candidate", server.port());
  }

  <T extends AutoCloseable> T closedLater(T resource) {
    opened.add(resource);
    return resource;
  }

  S3Fence open(String user, int port) {
    return closedLater(S3Fence.of(URI.create(SeaweedServer.url(user, port, key))));
  }

  /** Returns the port of a proxy that disturbs the first PUT. */
  int portWith(RequestProxy.PutFault fault) throws IOException {
    RequestProxy proxy = closedLater(new RequestProxy(server.port()));
    proxy.onNextPut(fault);
    return proxy.port();
  }

  FenceUnderTest underTest() {
    fence.create(TestClaims.SPACE);
    // A fence has no state of its own, so one handle can stand for every process.
    S3Fence claims = open("candidate", wire.port());
    return FenceUnderTest.of(
            TestClaims.SPACE,
            () -> claims,
            (writer, effect) -> append(fence, writer, effect),
            () -> Set.copyOf(lines()))
        .endsStaleLeaderships((leader, effect, callback) ->
            fence
                .as(leader)
                .update(content -> {
                  callback.run();
                  return with(content, effect);
                }))
        .endsLeadershipsOnlyByItsOwnCheck()
        .writesLastCheckpoints((leader, effect, _) ->
            fence.as(WriterIdentity.of(leader)).update(content -> with(content, effect)))
        .waitsForSlowWrites((writer, effect) -> {
          wire.delayBy(Duration.ofMillis(100));
          append(claims, writer, effect);
        })
        .abandonsUnansweredWrites((writer, effect) -> append(stallingAPut(), writer, effect))
        .misconfiguredBy(() -> {
          server.delete(key);
          return fence;
        })
        .halfWrites(PassedWrites.ENDED, this::holdPut)
        .lostBy(() -> server.delete(key))
        .obstructedBy(() -> {
          wire.fallSilent();
          return wire::mend;
        })
        .losesWriteReplies(
            (writer, effect) -> append(losingAReply(), writer, effect),
            effect -> Collections.frequency(lines(), effect))
        .losesClaimReplies(this::losingAReply)
        .pausesClaims((claim, between) -> fence.claim(TestClaims.observed(claim, between)))
        .splitWrites(this::checkThenPut)
        .patience(Duration.ofSeconds(90))
        .closedBy(this::close);
  }

  private S3Fence stallingAPut() throws IOException {
    RequestProxy silent = closedLater(new RequestProxy(server.port()));
    silent.stallNextPut(() -> {});
    return open("candidate", silent.port());
  }

  private S3Fence losingAReply() throws IOException {
    return open("candidate", portWith(RequestProxy.LOSE_REPLY));
  }

  static void append(S3Fence fence, Claim writer, String line) {
    fence.as(WriterIdentity.of(writer)).update(content -> with(content, line));
  }

  private static byte[] with(byte[] content, String line) {
    return (new String(content, UTF_8) + line + "\n").getBytes(UTF_8);
  }

  List<String> lines() {
    try {
      return new String(server.get(key), UTF_8).lines().skip(1).toList();
    } catch (NoSuchKeyException _) {
      return List.of();
    }
  }

  /** Pauses between the GET and the PUT. */
  private Step holdPut(Claim writer, String effect) throws Exception {
    CompletableFuture<Void> checked = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    // The kit's lease of 20 ms would end the wait for each request.
    WriterIdentity patient =
        new WriterIdentity(
            writer.space(), writer.token(), writer.grant(), TestClaims.of(1).remaining());
    FutureTask<Void> write =
        new FutureTask<>(
            () ->
                fence
                    .as(patient)
                    .update(content -> {
                      checked.complete(null);
                      resumed.join();
                      return with(content, effect);
                    }),
            null);
    new Thread(write, "half-write").start();
    Await.answer(checked);
    return () -> {
      resumed.complete(null);
      write.get();
    };
  }

  /** The control: checks the token, and then writes without a condition. */
  private void checkThenPut(Claim writer, String effect) {
    fence.as(WriterIdentity.of(writer)).read();
    server.put(key, with(server.get(key), effect));
  }

  @Override
  public void close() {
    for (AutoCloseable resource : opened) {
      assertThatCode(resource::close).doesNotThrowAnyException();
    }
  }
}
