package dev.incumbent.cli.supervisor;

import java.io.IOException;

/**
 * The watchdog process cannot run on this machine, so nothing was started. The message gives the
 * reason.
 */
public final class SupervisorUnavailableException extends IOException {
  private static final long serialVersionUID = 1L;

  SupervisorUnavailableException(String reason) {
    super("cannot supervise a command on this host: " + reason);
  }
}
