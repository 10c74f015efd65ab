package dev.incumbent.cluster.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class HandshakeGateTest {
  private final HandshakeGate gate = new HandshakeGate("test", 4, 1);
  private final List<String> closed = new CopyOnWriteArrayList<>();
  private final List<String> worked = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> unblock = new CompletableFuture<>();

  @AfterEach
  void close() {
    unblock.complete(null);
    gate.close();
  }

  @Test
  void evictsTheOldestSilentConnectionOfTheBusiestAddress() throws Exception {
    admit(2, "member");
    for (int i = 0; i < 5; i++) {
      assertThat(admit(1, "flood-" + i)).isPresent();
    }

    assertThat(closed).containsExactly("flood-0", "flood-1");
  }

  @Test
  void aFloodFromOneAddressNeitherExcludesNorDelaysOthers() throws Exception {
    List<CompletableFuture<Void>> flood = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      flood.add(submit(admit(1, "flood-" + i), "flood-" + i));
    }
    Await.until(() -> !worked.isEmpty());

    assertThat(admit(1, "flood-4")).isEmpty();
    CompletableFuture<Void> member = submit(admit(2, "member"), "member");
    assertThat(closed).containsExactly("flood-3");
    assertThat(flood.get(3)).isCancelled();
    assertThat(worked).as("one thread").containsExactly("flood-0");

    unblock.complete(null);
    Await.answer(member);
    Await.answer(flood.get(2));
    assertThat(worked).containsExactly("flood-0", "flood-1", "member", "flood-2");
  }

  @Test
  void closesOnlyConnectionsThatDoNotAuthenticateInTime() throws Exception {
    assertThat(admit(1, "authenticated").orElseThrow().release()).isTrue();
    HandshakeGate.Ticket slow = admit(1, "slow").orElseThrow();

    Await.until(() -> !closed.isEmpty());

    assertThat(closed).containsExactly("slow");
    assertThat(slow.release()).isFalse();
  }

  private Optional<HandshakeGate.Ticket> admit(int host, String name) throws UnknownHostException {
    InetAddress source = InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host});
    return gate.admit(source, () -> closed.add(name));
  }

  private CompletableFuture<Void> submit(Optional<HandshakeGate.Ticket> ticket, String name) {
    return ticket
        .orElseThrow()
        .submit(() -> {
          worked.add(name);
          unblock.join();
        });
  }
}
