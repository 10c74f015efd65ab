package dev.incumbent.cli.server;

import dev.incumbent.cli.run.Signals;
import dev.incumbent.cli.supervisor.ForwardedSignal;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Stops a node gracefully on SIGTERM or Ctrl-C, so that the process exits with 0. SIGHUP, which is
 * sent when a terminal closes, is ignored.
 *
 * <p>Thread-safe.
 */
final class ServerStop {
  private static final System.Logger LOG = System.getLogger("dev.incumbent.server");

  private Optional<Node> node = Optional.empty();
  private boolean asked;

  private ServerStop() {}

  /** Installs the signal handlers, if this JVM supports them. */
  static ServerStop onSignal() {
    ServerStop stop = new ServerStop();
    try {
      Signals.install(stop::handleSignal);
    } catch (IllegalStateException e) {
      LOG.log(
          Level.INFO,
          "cannot install signal handlers, so default JVM signal handling applies: {0}",
          e.getMessage());
    }
    return stop;
  }

  private void handleSignal(ForwardedSignal signal) {
    if (signal == ForwardedSignal.HUP) {
      LOG.log(Level.INFO, "ignoring SIGHUP: settings are read only at startup");
      return;
    }
    LOG.log(Level.INFO, "received SIG{0}: stopping this node", signal);
    ask().ifPresent(ServerStop::close);
  }

  private synchronized Optional<Node> ask() {
    asked = true;
    return node;
  }

  /** Sets the node to stop, and stops it immediately if a signal arrived while it was starting. */
  void stops(Node started) {
    if (note(started)) {
      started.close();
    }
  }

  private synchronized boolean note(Node started) {
    node = Optional.of(started);
    return asked;
  }

  synchronized boolean isAsked() {
    return asked;
  }

  /** Closing takes seconds, so it must not run on the signal thread. */
  private static void close(Node running) {
    Daemon.keepingAlive("incumbent-server-stop", running::close).start();
  }
}
