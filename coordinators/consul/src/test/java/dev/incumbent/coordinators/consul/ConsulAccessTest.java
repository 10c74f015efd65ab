package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.hosts.Ports;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tokens and certificates, against a Consul that asks for them. */
@Tag("consul")
@Timeout(120)
final class ConsulAccessTest {
  static final String ACLS =
      ", \"acl\": {\"enabled\": true, \"default_policy\": \"deny\", \"tokens\": {\"master\": \""
          + ConsulServer.MASTER
          + "\"}}";

  /** As docs/coordinators/consul.md has it. */
  private static final String LEAST =
      """
      key "incumbent/coordinator" { policy = "write" }
      key_prefix "incumbent/elections/" { policy = "write" }
      """;

  @TempDir Path directory;

  @Test
  void needsThePolicyOfItsPageAndNoMore() throws Exception {
    ConsulServer server = ConsulServer.begin(ACLS);
    try {
      String least = token(server, "least", LEAST);
      String reader = token(server, "reader", LEAST.replace("write", "read"));
      String uri = "consul://127.0.0.1:" + server.port() + "?token=";
      try (ConsulLeaseStore store = Stores.open(uri + least, Stores.PATIENT)) {
        assertThat(store.list("", "", 10)).isEmpty();
        assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
        assertThat(store.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "second"))).isTrue();
        assertThat(store.list("", "", 10)).containsExactly(Stores.ORDERS);
      }
      try (ConsulLeaseStore store = Stores.open(uri + reader, Stores.PATIENT)) {
        assertThat(store.read(Stores.ORDERS)).contains(Stores.record(2, "second"));
        assertThatThrownBy(() -> store.compareAndSet(Stores.ORDERS, 2, Stores.record(3, "never")))
            .isInstanceOf(StoreDeniedException.class)
            .hasMessageContaining("was not changed")
            .hasMessageContaining("key_prefix \"incumbent/\" { policy = \"write\" }")
            .hasMessageNotContaining(reader);
        assertThat(store.read(Stores.ORDERS)).contains(Stores.record(2, "second"));
      }
      String narrow = token(server, "narrow", LEAST.replace("key_prefix", "key"));
      try (ConsulLeaseStore store = Stores.open(uri + narrow, Stores.PATIENT)) {
        assertThatThrownBy(() -> store.list("", "", 10))
            .isInstanceOf(StoreDeniedException.class)
            .hasMessageContaining("key_prefix");
      }
      String wrong = "00000000-1111-2222-3333-444444444444";
      try (ConsulLeaseStore store = Stores.open(uri + wrong, Stores.PATIENT)) {
        assertThatThrownBy(() -> store.read(Stores.ORDERS))
            .isInstanceOf(StoreDeniedException.class)
            .hasMessageContaining("Consul returned 403")
            .hasMessageNotContaining(wrong);
      }
    } finally {
      server.stop();
    }
  }

  @Test
  void rereadsTheTokenFileAndKeepsTheLastTokenWhileItIsBeingRewritten() throws Exception {
    ConsulServer server = ConsulServer.begin(ACLS);
    Path file = directory.resolve("token");
    ConsulAddress address =
        ConsulAddress.of(
            URI.create("consul://127.0.0.1:" + server.port()),
            Map.of(ConsulProvider.TOKEN_FILE, file.toString()));
    try (ConsulLeaseStore store = new ConsulLeaseStore(address, Stores.PATIENT)) {
      assertThatThrownBy(store::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageStartingWith("Consul returned 403")
          .hasMessageContaining(file + ") must be a readable token file");
      Files.writeString(file, token(server, "first", LEAST) + "\n");
      assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      Files.writeString(file, "");
      assertThat(store.read(Stores.ORDERS)).isPresent();

      server.run("acl", "policy", "delete", "-name", "first");
      assertThatThrownBy(() -> store.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "never")))
          .isInstanceOf(StoreDeniedException.class);
      Files.writeString(file, token(server, "second", LEAST));
      assertThat(store.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "second"))).isTrue();
    } finally {
      server.stop();
    }
  }

  @Test
  void anObserverNeedsTheListPolicyWhereConsulEnforcesIt() throws Exception {
    ConsulServer server =
        ConsulServer.begin(
            ACLS.replace("\"enabled\"", "\"enable_key_list_policy\": true, \"enabled\""));
    String uri = "consul://127.0.0.1:" + server.port() + "?token=";
    String reads = LEAST.replace("write", "read");
    String lists = LEAST.replaceFirst("write", "read").replace("write", "list");
    try (ConsulLeaseStore writer =
            Stores.open(uri + token(server, "least", LEAST), Stores.PATIENT);
        ConsulLeaseStore reader = Stores.open(uri + token(server, "reads", reads), Stores.PATIENT);
        ConsulLeaseStore lister =
            Stores.open(uri + token(server, "lists", lists), Stores.PATIENT)) {
      assertThat(writer.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      assertThat(writer.list("", "", 10)).containsExactly(Stores.ORDERS);
      assertThatThrownBy(() -> reader.list("", "", 10)).isInstanceOf(StoreDeniedException.class);
      assertThat(lister.list("", "", 10)).containsExactly(Stores.ORDERS);
      assertThat(lister.read(Stores.ORDERS)).isPresent();
    } finally {
      server.stop();
    }
  }

  /** Makes a token with these rules; returns it. */
  private String token(ConsulServer server, String name, String rules) throws Exception {
    Path file = Files.writeString(directory.resolve(name), rules);
    server.run("acl", "policy", "create", "-name", name, "-rules", "@" + file);
    String made = server.run("acl", "token", "create", "-policy-name", name);
    return made.replaceFirst("(?s).*SecretID:\\s*(\\S+).*", "$1");
  }

  @Test
  void trustsOnlyTheCaInItsFileAndSendsItsCertificate() throws Exception {
    ConsulServer helper = ConsulServer.begin();
    helper.run("tls", "ca", "create");
    helper.run("tls", "cert", "create", "-server");
    helper.run("tls", "cert", "create", "-cli");
    helper.run("tls", "ca", "create", "-domain", "other");
    helper.stop();
    int port = Ports.free();
    Path files = helper.folder();
    ConsulServer server =
        ConsulServer.begin(
            ", \"addresses\": {\"https\": \"127.0.0.1\"}, \"cert_file\": \"%s\", \"key_file\": \"%s\""
                .concat(", \"verify_incoming_https\": true, \"ca_file\": \"%s\"")
                .formatted(
                    files.resolve("dc1-server-consul-0.pem"),
                    files.resolve("dc1-server-consul-0-key.pem"),
                    files.resolve("consul-agent-ca.pem")),
            port);
    try {
      String uri = "consul://localhost:" + port + "/place?ca=" + files;
      String trusting = uri + "/consul-agent-ca.pem";
      try (ConsulLeaseStore store = Stores.open(trusting, Stores.PATIENT)) {
        assertThatThrownBy(store::clusterId).isInstanceOf(UnavailableException.class);
      }
      String client = "&cert=%1$s.pem&key=%1$s-key.pem".formatted(files + "/dc1-cli-consul-0");
      try (ConsulLeaseStore store = Stores.open(trusting + client, Stores.PATIENT)) {
        assertThat(store.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
        assertThat(store.read(Stores.ORDERS)).contains(Stores.record(1, "first"));
      }
      try (ConsulLeaseStore store = Stores.open(uri + "/other-agent-ca.pem", Stores.PATIENT)) {
        assertThatThrownBy(() -> store.read(Stores.ORDERS))
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("certification path");
      }
    } finally {
      server.stop();
    }
  }
}
