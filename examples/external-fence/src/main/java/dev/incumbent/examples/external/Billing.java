package dev.incumbent.examples.external;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * Issues numbered invoices, with the profile {@code shedlock} or {@code curator}. Add the profile
 * {@code unfenced} to see the same application without the fence.
 *
 * <p>To see a duplicate invoice number, start it twice (see {@code examples/README.md}) with {@code
 * --spring.profiles.active=shedlock,unfenced}, and pause the holder before its commit. With the
 * profile {@code curator}, set {@code --zookeeper=HOST:PORT}.
 */
@SpringBootApplication
@EnableScheduling
public class Billing {
  public static void main(String[] args) {
    SpringApplication.run(Billing.class, args);
  }

  @Configuration(proxyBeanMethods = false)
  @Profile("!unfenced")
  @Import({DataSourceFencing.class, ShedLockFencing.class})
  static class Fencing {}
}
