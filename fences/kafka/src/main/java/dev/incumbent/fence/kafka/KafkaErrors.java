package dev.incumbent.fence.kafka;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.internal.RefusedLogin;
import dev.incumbent.spi.internal.Causes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** Classifies the Kafka client's exceptions, which it often wraps several times. */
final class KafkaErrors {

  private KafkaErrors() {}

  /** Whether the broker has ended the producer's session, or its transaction. */
  static boolean isFenced(Throwable thrown) {
    return has(thrown, ProducerFencedException.class)
        || has(thrown, InvalidProducerEpochException.class)
        || has(thrown, InvalidTxnStateException.class)
        || has(thrown, InvalidPidMappingException.class);
  }

  static boolean isDenied(Throwable thrown) {
    return has(thrown, AuthenticationException.class) || has(thrown, AuthorizationException.class);
  }

  /**
   * Returns Kafka's exception if the cause is the record or its topic. The fence has then rejected
   * nothing, and a successor would fail on the same record.
   */
  static Optional<RuntimeException> findRefusedRecord(Throwable thrown) {
    return Causes.chain(thrown).stream()
        .filter(it ->
            it instanceof RecordTooLargeException
                || it instanceof RecordBatchTooLargeException
                || it instanceof InvalidRecordException
                || it instanceof InvalidTimestampException
                || it instanceof InvalidTopicException
                || it instanceof TopicAuthorizationException)
        .map(RuntimeException.class::cast)
        .findFirst();
  }

  static boolean has(Throwable thrown, Class<? extends Throwable> type) {
    return Causes.chain(thrown).stream().anyMatch(type::isInstance);
  }

  /** Returns the exception for a failure that changed nothing. */
  static IncumbentException notApplied(String what, Throwable thrown) {
    String message = what + ": " + describe(thrown);
    if (isDenied(thrown)) {
      boolean isLogin = has(thrown, AuthenticationException.class);
      return RefusedLogin.rejection(message + " (check the login and its ACLs)", isLogin)
          .toException();
    }
    if (has(thrown, InvalidConfigurationException.class)
        || has(thrown, RecordTooLargeException.class)) {
      return Failure.of(FailureCode.REJECTED, message).toException();
    }
    // This cause can quote the JAAS configuration.
    if (has(thrown, KafkaException.class) && has(thrown, IllegalArgumentException.class)) {
      String invalid = what + ": the Kafka settings are invalid, such as sasl.jaas.config";
      return Failure.of(FailureCode.REJECTED, invalid).toException();
    }
    String hint = has(thrown, TimeoutException.class) ? " (check that the brokers respond)" : "";
    return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message + hint), thrown);
  }

  static OutcomeUnknownException unknown(String what, Throwable thrown) {
    String message = "the outcome of " + what + " is unknown: " + describe(thrown);
    return new OutcomeUnknownException(Failure.of(FailureCode.OUTCOME_UNKNOWN, message), thrown);
  }

  static String describe(Throwable thrown) {
    List<Throwable> causes = Causes.chain(thrown);
    Throwable root = causes.getLast();
    boolean named = root.getMessage() == null || root instanceof IOException;
    return named ? root.toString() : String.valueOf(root.getMessage());
  }
}
