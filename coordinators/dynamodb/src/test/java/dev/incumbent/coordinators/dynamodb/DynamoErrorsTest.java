package dev.incumbent.coordinators.dynamodb;

import static dev.incumbent.coordinators.dynamodb.DynaliteServer.TABLE;
import static dev.incumbent.coordinators.dynamodb.DynaliteServer.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Errors that dynalite never returns, from a scripted server on loopback. */
@Tag("dynamodb")
final class DynamoErrorsTest {
  private final AtomicInteger requests = new AtomicInteger();
  private HttpServer server;
  private DynamoAddress address;

  @BeforeEach
  void listen() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
    address = DynaliteServer.address(server.getAddress().getPort(), TABLE, "test");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @CsvSource({
    "400, AccessDeniedException, StoreDeniedException, Allow dynamodb:GetItem",
    "400, UnrecognizedClientException, StoreDeniedException, the login was rejected",
    "400, ProvisionedThroughputExceededException, StoreThrottledException, throttled",
    "400, ThrottlingException, StoreThrottledException, throttled",
    "400, TransactionConflictException, UnavailableException, TransactionConflictException",
    "500, InternalServerError, OutcomeUnknownException, InternalServerError",
    "503, ServiceUnavailable, OutcomeUnknownException, ServiceUnavailable"
  })
  void translatesTheErrorOfAWriteAndSendsItOnce(int status, String code, String type, String text) {
    byte[] body = ("{\"__type\":\"dynamodb#" + code + "\",\"message\":\"no\"}").getBytes(UTF_8);
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    try (DynamoTable table = new DynamoTable(address, TIMEOUT)) {
      assertThatThrownBy(() -> table.put("key", Map.of(), Map.of()))
          .hasMessageContaining(text)
          .satisfies(e -> assertThat(e.getClass().getSimpleName()).isEqualTo(type));
    }
    assertThat(requests).hasValue(1);
  }

  /** dynalite's own time for a creation is the same for all of its tables. */
  @ParameterizedTest
  @CsvSource({
    "CREATING, UnavailableException, is being created. Wait",
    "DELETING, StoreDeniedException, does not exist. Check",
    "AccessDeniedException, StoreDeniedException, or is still being created"
  })
  void asksWhyATableIsMissing(String status, String type, String text) {
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          String target = exchange.getRequestHeaders().getFirst("X-Amz-Target");
          String reply = target.endsWith("DescribeTable") ? status : "ResourceNotFoundException";
          boolean fails = reply.endsWith("Exception");
          byte[] body =
              (fails
                      ? "{\"__type\":\"dynamodb#" + reply + "\"}"
                      : "{\"Table\":{\"TableStatus\":\"" + reply + "\"}}")
                  .getBytes(UTF_8);
          exchange.sendResponseHeaders(fails ? 400 : 200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    try (DynamoTable table = new DynamoTable(address, TIMEOUT)) {
      assertThatThrownBy(() -> table.get("key"))
          .hasMessageContaining(text)
          .satisfies(e -> assertThat(e.getClass().getSimpleName()).isEqualTo(type));
    }
  }

  @Test
  void reportsAFailedRefreshOfCredentialsAsAnOutage() {
    AtomicBoolean down = new AtomicBoolean();
    AwsCredentialsProvider role =
        () -> {
          if (down.getAndSet(true)) {
            throw SdkClientException.create("timed out");
          }
          return AwsBasicCredentials.create("key", "secret");
        };
    DynamoAddress with =
        new DynamoAddress(TABLE, "test", address.region(), address.endpoint(), Optional.of(role));
    try (DynamoTable table = new DynamoTable(with, Duration.ofSeconds(2))) {
      var _ = catchThrowable(() -> table.get("key"));
      assertThatThrownBy(() -> table.put("key", Map.of(), Map.of()))
          .isExactlyInstanceOf(UnavailableException.class)
          .hasMessageContaining("could not be fetched");
    }
  }

  @Test
  void reportsMissingCredentialsAsPermanent() {
    AwsCredentialsProvider none =
        () -> {
          throw SdkClientException.create("none");
        };
    DynamoAddress without =
        new DynamoAddress(TABLE, "test", address.region(), address.endpoint(), Optional.of(none));
    try (DynamoTable table = new DynamoTable(without, TIMEOUT)) {
      assertThatThrownBy(() -> table.get("key"))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining("no AWS credentials are available");
    }
  }
}
