package dev.incumbent.cluster.folder;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.jetbrains.annotations.ApiStatus;

/** Creates the errors for a node that must not start: a {@link RejectedException}, exit code 2. */
@ApiStatus.Internal
public final class StartRefusals {
  /** The remedy for a data directory that cannot be used again. */
  public static final String REJOIN =
      "start the node with NodeConfig.join and an empty data directory, as a new member";

  private StartRefusals() {}

  /**
   * Creates the exception.
   *
   * @param message the cause, as one sentence
   * @param value the offending value
   * @param remedy the allowed values, or what to do
   */
  public static RejectedException refusal(String message, String value, String remedy) {
    return new RejectedException(failure(message, value, remedy));
  }

  /** Returns the {@link Failure} that {@link #refusal} wraps. */
  public static Failure failure(String message, String value, String remedy) {
    return new Failure(FailureCode.REJECTED, message + ": " + remedy, value, remedy);
  }

  /**
   * Throws if a bind failed because this machine lacks the address. A port in use causes the same
   * exception, whose text depends on the platform and locale, so this tries any free port.
   *
   * @param use what the port is for
   */
  public static void requireLocal(Address at, String use) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(at.host(), 0));
    } catch (BindException _) {
      throw refusal(
          "cannot listen on " + at + " for " + use + ": no network interface has this address",
          at.toString(),
          "wait until it is assigned, or specify another address of this machine");
    } catch (IOException _) {
      // Another cause, which the caller reports.
    }
  }

  /** Creates the exception for an unusable data directory. */
  static RejectedException directory(Path directory, String problem, String remedy) {
    return refusal("data directory " + directory + " " + problem, directory.toString(), remedy);
  }
}
