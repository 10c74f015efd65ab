package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import java.time.Duration;

/**
 * A replica that sends mail while it is the leader. Start several: only one sends mail.
 *
 * <p>Argument: the coordinator URI, which must be the same for all replicas.
 */
public final class Mailer {
  private Mailer() {}

  // docs begin
  public static void main(String[] args) throws InterruptedException {
    Incumbent incumbent = Incumbent.connect(args[0]); // jdbc:postgresql://db/app, for example
    Runtime.getRuntime().addShutdownHook(new Thread(incumbent::close)); // releases the leadership
    incumbent.lead(
        "mail",
        leadership -> { // runs in one replica at a time
          while (!leadership.stopSignal().await(Duration.ofSeconds(1))) {
            System.out.println("mail sent under token " + leadership.token());
          }
        });
    Thread.currentThread().join(); // until the process is stopped
  }
  // docs end
}
