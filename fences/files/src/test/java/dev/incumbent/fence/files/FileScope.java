package dev.incumbent.fence.files;

import static dev.incumbent.kit.fence.TestClaims.observed;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/** A created fence, whose effects are either the names of files or the records of a log. */
final class FileScope {
  static final TokenSpace SPACE = new TokenSpace("cluster-1", new ElectionName("orders"));
  static final String LOG = "edits";

  private final FileFence fence;
  private final FenceDirectory directory;
  private final boolean appends;

  FileScope(Path root, boolean appends) {
    this.fence = FileFence.of(root);
    this.directory = new FenceDirectory(root);
    this.appends = appends;
    fence.create(SPACE);
  }

  static Claim claim(long token) {
    return new Claim(
        SPACE, new FencingToken(token), new GrantId(1, token), () -> Duration.ofMinutes(1));
  }

  static List<String> records(FileFence fence) throws IOException {
    List<String> records = new ArrayList<>();
    fence.readLog(LOG, record -> records.add(new String(record, UTF_8)));
    return records;
  }

  FenceUnderTest underTest() {
    return FenceUnderTest.of(SPACE, () -> fence, this::write, this::effects)
        .halfWrites(PassedWrites.ENDED, this::beginWrite)
        .pausesClaims((claim, betweenSteps) -> fence.claim(observed(claim, betweenSteps)))
        .endsStaleLeaderships(
            (leader, effect, callback) -> write(fence.as(leader), effect, callback))
        .endsLeadershipsOnlyByItsOwnCheck()
        .writesLastCheckpoints((leader, effect, callback) ->
            write(fence.as(WriterIdentity.of(leader)), effect, callback))
        .misconfiguredBy(() -> FileFence.of(directory.root().resolve("missing")))
        .splitWrites(this::checkThenWrite)
        .lostBy(() -> Files.delete(LocalFiles.list(directory.heads()).getFirst()))
        .clearedBy(this::clear)
        .closedBy(fence::close);
  }

  private void write(Claim writer, String effect) throws IOException {
    write(fence.as(WriterIdentity.of(writer)), effect, () -> {});
  }

  private void write(FencedDirectory fenced, String effect, Runnable callback) throws IOException {
    if (appends) {
      fenced.append(LOG, effect.getBytes(UTF_8));
    } else {
      fenced.replace(
          effect,
          out -> {
            callback.run();
            out.write(1);
          });
    }
  }

  /** Pauses the write at its last check: an append has one, and a replacement two. */
  private Step beginWrite(Claim writer, String effect) throws Exception {
    if (appends) {
      write(writer, ""); // Opens the segment.
    }
    AtomicInteger checks = new AtomicInteger(appends ? 1 : 2);
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    Runnable pause =
        () -> {
          if (checks.decrementAndGet() == 0) {
            resumed.join();
          }
        };
    FutureTask<Boolean> task =
        new FutureTask<>(() -> {
          write(observed(writer, pause), effect);
          return true;
        });
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    Await.until(() -> checks.get() == 0);
    return () -> {
      resumed.complete(null);
      task.get();
    };
  }

  /** The control: the same check, followed by a write that no claim can stop. */
  private void checkThenWrite(Claim writer, String effect) throws IOException {
    Path staged = Files.write(directory.control().resolve("unfenced " + effect), new byte[] {1});
    LocalFiles.sync(staged);
    directory.check(WriterIdentity.of(writer));
    // Stands for a short pause: a write is late only if a whole claim fits in here.
    LocalFiles.sync(directory.root());
    Thread.yield();
    LocalFiles.rename(staged, directory.root().resolve(effect));
  }

  private Set<String> effects() throws IOException {
    Set<String> effects = new HashSet<>();
    LocalFiles.list(directory.root()).forEach(file -> effects.add(file.getFileName().toString()));
    if (appends) {
      effects.addAll(records(fence));
    }
    effects.removeAll(Set.of("", FenceDirectory.CONTROL));
    return effects;
  }

  private void clear() throws IOException {
    List<Path> files = new ArrayList<>(LocalFiles.list(directory.root()));
    files.addAll(LocalFiles.list(directory.logs().resolve(LOG)));
    for (Path file : files) {
      if (Files.isRegularFile(file)) {
        Files.delete(file);
      }
    }
  }

  /** Whether this process, which has created that file, runs as root. */
  static boolean isRoot(Path created) throws IOException {
    return Files.getAttribute(created, "unix:uid").equals(0);
  }
}
