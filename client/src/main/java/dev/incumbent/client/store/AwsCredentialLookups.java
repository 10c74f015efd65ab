package dev.incumbent.client.store;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import java.util.Map;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/**
 * Distinguishes an outage of an AWS credentials service from a host without credentials, which the
 * SDK's chain reports with the same exception. Not a supported API. Thread-safe.
 *
 * <p>A failed lookup is an outage if an earlier one has succeeded, or if a role is expected.
 * Otherwise it counts as missing credentials, even if only the first lookup of an instance role has
 * failed. This is tested only with a mock provider.
 */
@ApiStatus.Internal
public final class AwsCredentialLookups {
  private volatile boolean expected;

  /** A role is expected from the start if the environment names a web identity or a container. */
  public AwsCredentialLookups(Map<String, String> environment) {
    expected =
        Stream.of(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
                "AWS_CONTAINER_CREDENTIALS_FULL_URI")
            .anyMatch(it -> !environment.getOrDefault(it, "").isEmpty());
  }

  /** Records that a lookup has returned these credentials, and returns them. */
  public <T> T found(T credentials) {
    expected = true;
    return credentials;
  }

  /**
   * Records a failed lookup, and returns normally if this host seems to have no credentials.
   *
   * @throws UnavailableException if it is expected to have some
   */
  public void failed(RuntimeException cause) {
    if (expected) {
      String message =
          "the AWS credentials could not be fetched. If this persists, check the role, and access"
              + " to STS or to the credentials service of the container or instance";
      throw new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message), cause);
    }
  }
}
