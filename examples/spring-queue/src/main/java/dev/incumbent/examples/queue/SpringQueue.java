package dev.incumbent.examples.queue;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Start any number of replicas on one database: each payment is retried once. */
@SpringBootApplication
public class SpringQueue {
  /** Arguments: settings, such as {@code --spring.datasource.url=jdbc:postgresql://db/shop}. */
  public static void main(String[] args) {
    SpringApplication.run(SpringQueue.class, args);
  }
}
