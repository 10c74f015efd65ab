package dev.incumbent.lab.peers;

import dev.incumbent.kit.store.StoreServer;
import java.lang.reflect.Method;

/**
 * A process that runs the server of a coordinator's own tests. It prints {@code serves PORT URI},
 * and stops the server when stdin closes.
 */
final class ServerStarter {
  private ServerStarter() {}

  /** Takes the server's class, and the name of the static method that starts it. */
  public static void main(String[] args) throws Exception {
    Method factory = Class.forName(args[0]).getDeclaredMethod(args[1]);
    factory.setAccessible(true);
    StoreServer server = (StoreServer) factory.invoke(null);
    System.out.println("serves " + server.port() + " " + server.url());
    var _ = System.in.readAllBytes();
    server.stop();
    System.exit(0);
  }
}
