package dev.incumbent.fence.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Fences;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A SASL login with exactly the ACLs that the manual lists. */
@Tag("kafka")
final class KafkaAccessTest {
  private KafkaScope scope;

  @BeforeEach
  void open() throws Exception {
    scope = new KafkaScope();
  }

  @AfterEach
  void close() {
    scope.close();
  }

  private static Map<String, Object> login(String rest) {
    return Map.of(
        "security.protocol", "SASL_PLAINTEXT",
        "sasl.mechanism", "PLAIN",
        "sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"app\" "
                + rest);
  }

  private void allow(ResourceType type, String name, AclOperation operation) throws Exception {
    PatternType match = name.endsWith(".") ? PatternType.PREFIXED : PatternType.LITERAL;
    AclBinding acl =
        new AclBinding(
            new ResourcePattern(type, name, match),
            new AccessControlEntry("User:app", "*", operation, AclPermissionType.ALLOW));
    var admin = scope.broker.admin;
    admin.createAcls(List.of(acl)).all().get();
    Await.until(() -> !admin.describeAcls(acl.toFilter()).values().get().isEmpty());
  }

  @Test
  void worksWithTheDocumentedAcls(@TempDir Path directory) throws Exception {
    Map<String, Object> login = login("password=\"" + KafkaBroker.PASSWORD + "\";");
    KafkaFence<String, String> fence = scope.open(scope.broker.loginPort, login);
    assertThatThrownBy(fence::findState).isInstanceOf(RejectedException.class);

    allow(ResourceType.TOPIC, scope.fenceTopic, AclOperation.CREATE);
    allow(ResourceType.TOPIC, scope.fenceTopic, AclOperation.READ);
    allow(ResourceType.TOPIC, scope.fenceTopic, AclOperation.WRITE);
    String properties =
        login.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
    Path file =
        Files.writeString(
            directory.resolve("client.properties"),
            properties.replace(KafkaBroker.PASSWORD, "expired"));
    String uri = "kafka://127.0.0.1:%s/%s?config=%s";
    try (ManagedFence byUri =
        Fences.open(
            uri.formatted(scope.broker.loginPort, scope.fenceTopic, file),
            new FenceSettings(Map.of(), Map.of(), Duration.ofMinutes(1)))) {
      assertThatThrownBy(byUri::findState).isInstanceOf(RejectedException.class);
      Files.writeString(file, properties);
      assertThat(byUri.create(TestClaims.SPACE)).isTrue();
    }
    assertThatThrownBy(() -> fence.claim(TestClaims.of(1)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("ACLs");

    allow(ResourceType.TRANSACTIONAL_ID, scope.fenceTopic + ".", AclOperation.WRITE);
    fence.claim(TestClaims.of(2));
    assertThatThrownBy(() -> scope.send(fence, 2, "denied"))
        .isInstanceOf(TopicAuthorizationException.class);
    allow(ResourceType.TOPIC, scope.data, AclOperation.WRITE);
    fence.claim(TestClaims.of(3));
    scope.send(fence, 3, "allowed");
    assertThat(scope.committedUpTo("allowed")).containsExactly("allowed");
  }

  @Test
  void reportsABadLoginWithoutItsPassword() {
    for (String rest : List.of("password=\"hidden\";", "password=a hidden;")) {
      KafkaFence<String, String> fence = scope.open(scope.broker.loginPort, login(rest));
      assertThatThrownBy(() -> fence.claim(TestClaims.of(1)))
          .isInstanceOf(RejectedException.class)
          .hasMessageNotContaining("hidden")
          .hasNoCause();
    }
    KafkaFence<String, String> wrong = scope.open(scope.broker.loginPort, login("password=\"x\";"));
    assertThatThrownBy(wrong::findState)
        .matches(it -> RefusedLogin.isCauseOf(((IncumbentException) it).failure()));
  }
}
