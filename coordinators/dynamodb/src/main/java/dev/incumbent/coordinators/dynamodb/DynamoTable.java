package dev.incumbent.coordinators.dynamodb;

import dev.incumbent.client.store.AwsCredentialLookups;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.error.UnavailableException;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClientBuilder;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ConditionalCheckFailedException;
import software.amazon.awssdk.services.dynamodb.model.GetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryResponse;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * One partition of a table, with consistent reads and conditional writes. Each request is sent
 * once: the SDK's retry of an applied write would report a failed condition. Failures are thrown as
 * {@code LeaseStore} specifies.
 *
 * <p>Thread-safe.
 */
final class DynamoTable implements AutoCloseable {
  static final String SORT_KEY = "sk";
  static final AttributeValue ABSENT = AttributeValue.fromNul(true);

  private static final String PARTITION_KEY = "pk";
  private static final String INVALID = "ValidationException";
  private static final Duration THROTTLE_PAUSE = Duration.ofSeconds(1);

  /** HTTP statuses with which DynamoDB rejects a request before applying it. */
  private static final Set<Integer> REJECTIONS = Set.of(400, 403, 413);

  private static final Set<String> LOGIN_ERRORS =
      Set.of(
          "UnrecognizedClientException",
          "InvalidSignatureException",
          "IncompleteSignatureException",
          "MissingAuthenticationTokenException",
          "ExpiredTokenException");

  private final DynamoAddress address;
  private final Duration timeout;
  private final AwsCredentialsProvider credentials;
  private final AwsCredentialLookups lookups = new AwsCredentialLookups(System.getenv());
  private @Nullable DynamoDbClient client;
  private boolean closed;

  /** Does not contact a server, or look for credentials. */
  DynamoTable(DynamoAddress address, Duration timeout) {
    this.address = address;
    this.timeout = timeout;
    this.credentials =
        address
            .credentials()
            .orElseGet(() ->
                DefaultCredentialsProvider.builder()
                    .profileFile(ProfileFileSupplier.defaultSupplier())
                    .build());
  }

  synchronized DynamoDbClient client() {
    if (closed) {
      throw new UnavailableException(failure(FailureCode.UNAVAILABLE, "the client is closed"));
    }
    if (client == null) {
      DynamoDbClientBuilder builder =
          DynamoDbClient.builder()
              .region(Region.of(address.region()))
              .credentialsProvider(credentials)
              .httpClientBuilder(
                  UrlConnectionHttpClient.builder()
                      .connectionTimeout(timeout)
                      .socketTimeout(timeout))
              .overrideConfiguration(
                  it -> it.retryStrategy(AwsRetryStrategy.doNotRetry()).apiCallTimeout(timeout));
      address.endpoint().ifPresent(builder::endpointOverride);
      client = builder.build();
    }
    return client;
  }

  Optional<Map<String, AttributeValue>> get(String key) {
    GetItemResponse response =
        call(
            false,
            dynamo ->
                dynamo.getItem(
                    it -> it.tableName(address.table()).key(key(key)).consistentRead(true)));
    return response.hasItem() ? Optional.of(response.item()) : Optional.empty();
  }

  /**
   * Writes an item if the current one has the expected attributes.
   *
   * @param expected empty if no item may exist. An attribute that must be missing is {@link
   *     #ABSENT}
   */
  boolean put(
      String key, Map<String, AttributeValue> attributes, Map<String, AttributeValue> expected) {
    Map<String, AttributeValue> item = new HashMap<>(attributes);
    item.putAll(key(key));
    PutItemRequest.Builder request = PutItemRequest.builder().tableName(address.table()).item(item);
    if (expected.isEmpty()) {
      request.conditionExpression("attribute_not_exists(" + SORT_KEY + ")");
    } else {
      Map<String, String> names = new HashMap<>();
      Map<String, AttributeValue> values = new HashMap<>();
      List<String> terms = new ArrayList<>();
      expected.forEach((name, value) -> {
        names.put("#" + name, name);
        if (value.equals(ABSENT)) {
          terms.add("attribute_not_exists(#" + name + ")");
        } else {
          values.put(":" + name, value);
          terms.add("#" + name + " = :" + name);
        }
      });
      request
          .conditionExpression(String.join(" AND ", terms))
          .expressionAttributeNames(names)
          .expressionAttributeValues(values);
    }
    return call(
        true,
        dynamo -> {
          try {
            dynamo.putItem(request.build());
            return true;
          } catch (ConditionalCheckFailedException _) {
            return false;
          }
        });
  }

  /** Returns the first sort keys from {@code from} to {@code to}, both inclusive. */
  List<String> keys(String from, String to, int limit) {
    QueryRequest.Builder request =
        QueryRequest.builder()
            .tableName(address.table())
            .consistentRead(true)
            .projectionExpression(SORT_KEY)
            .keyConditionExpression(
                PARTITION_KEY + " = :prefix AND " + SORT_KEY + " BETWEEN :from AND :to")
            .expressionAttributeValues(
                Map.of(
                    ":prefix", AttributeValue.fromS(address.prefix()),
                    ":from", AttributeValue.fromS(from),
                    ":to", AttributeValue.fromS(to)));
    List<String> keys = new ArrayList<>();
    while (true) {
      // A page also ends after 1 MB.
      QueryResponse page =
          call(false, dynamo -> dynamo.query(request.limit(limit - keys.size()).build()));
      page.items().forEach(it -> keys.add(Objects.requireNonNull(it.get(SORT_KEY)).s()));
      if (keys.size() >= limit || page.lastEvaluatedKey().isEmpty()) {
        return keys;
      }
      request.exclusiveStartKey(page.lastEvaluatedKey());
    }
  }

  private Map<String, AttributeValue> key(String key) {
    return Map.of(
        PARTITION_KEY, AttributeValue.fromS(address.prefix()), SORT_KEY, AttributeValue.fromS(key));
  }

  private <T> T call(boolean writes, Function<DynamoDbClient, T> request) {
    try {
      // The SDK would report this like a lost connection. Remote credentials are cached.
      var _ = lookups.found(credentials.resolveCredentials());
    } catch (RuntimeException e) {
      if (!(e instanceof AwsServiceException sts && sts.statusCode() == 403)) {
        lookups.failed(e);
      }
      throw denied(
          "no AWS credentials are available. Attach a role, or set AWS_PROFILE, or"
              + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
          e);
    }
    try {
      return request.apply(client());
    } catch (AwsServiceException e) {
      String code = Objects.toString(e.awsErrorDetails().errorCode(), "HTTP " + e.statusCode());
      String why = code + ": " + Objects.toString(e.awsErrorDetails().errorMessage(), "no details");
      throw REJECTIONS.contains(e.statusCode()) ? rejected(code, why, e) : failed(writes, why, e);
    } catch (SdkException e) {
      boolean unsent =
          e.getCause() instanceof ConnectException || e.getCause() instanceof UnknownHostException;
      String server = address.endpoint().map(URI::toString).orElse(address.region());
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw failed(writes && !unsent, "no reply from " + server + ": " + cause.getMessage(), e);
    }
  }

  private IncumbentException rejected(String code, String why, AwsServiceException e) {
    if (e.isThrottlingException()) {
      return new StoreThrottledException(
          address.label() + ": requests are throttled (" + code + "). Raise the table's capacity",
          THROTTLE_PAUSE);
    }
    if (e instanceof ResourceNotFoundException) {
      return missingTable(e);
    }
    if (LOGIN_ERRORS.contains(code)) {
      // Omit the server's message, which can contain the session token.
      return denied("the login was rejected (" + code + "). Check the credentials and clock", e);
    }
    return switch (code) {
      case "AccessDeniedException" ->
          denied(why + ". Allow dynamodb:GetItem, dynamodb:PutItem and dynamodb:Query", e);
      case INVALID ->
          denied(why + ". The table needs the partition key pk and the sort key sk, as strings", e);
      default -> failed(false, why, e);
    };
  }

  /** DynamoDB reports a table that is being created as missing, except in its description. */
  private UnavailableException missingTable(AwsServiceException cause) {
    String state = "does not exist";
    try {
      TableStatus status =
          client().describeTable(it -> it.tableName(address.table())).table().tableStatus();
      // An active one has become so since the request.
      if (status == TableStatus.CREATING || status == TableStatus.ACTIVE) {
        return new UnavailableException(
            failure(FailureCode.UNAVAILABLE, "the table is being created. Wait until it is active"),
            cause);
      }
    } catch (SdkException e) {
      // The privilege is optional.
      state += e instanceof ResourceNotFoundException ? "" : ", or is still being created";
    }
    return denied(
        "the table " + state + ". Check the region, or run: " + address.createCommand(), cause);
  }

  /** Returns whether the table is missing or has a different key schema. */
  static boolean isAboutTable(StoreDeniedException denial) {
    return denial.getCause() instanceof AwsServiceException e
        && (e instanceof ResourceNotFoundException
            || INVALID.equals(e.awsErrorDetails().errorCode()));
  }

  private StoreDeniedException denied(String why, Exception cause) {
    return new StoreDeniedException(address.label() + ": " + why, cause);
  }

  private IncumbentException failed(boolean unknown, String why, Exception cause) {
    return unknown
        ? new OutcomeUnknownException(
            failure(FailureCode.OUTCOME_UNKNOWN, "the outcome of a write is unknown: " + why),
            cause)
        : new UnavailableException(failure(FailureCode.UNAVAILABLE, why), cause);
  }

  Failure failure(FailureCode code, String why) {
    return Failure.of(code, address.label() + ": " + why);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (client != null) {
      client.close();
      client = null;
    }
    if (credentials instanceof DefaultCredentialsProvider chain) {
      chain.close();
    }
  }
}
