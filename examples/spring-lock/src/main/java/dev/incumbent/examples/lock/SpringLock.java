package dev.incumbent.examples.lock;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Start any number of replicas on one database: each order is paid once. */
@SpringBootApplication
public class SpringLock {
  /** Arguments: settings, such as {@code --spring.datasource.url=jdbc:postgresql://db/shop}. */
  public static void main(String[] args) {
    SpringApplication.run(SpringLock.class, args);
  }
}
