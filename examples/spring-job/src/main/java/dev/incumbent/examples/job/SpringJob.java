package dev.incumbent.examples.job;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Start any number of replicas on one database: each invoice is written once. */
@SpringBootApplication
public class SpringJob {
  /** Arguments: settings, such as {@code --spring.datasource.url=jdbc:postgresql://db/shop}. */
  public static void main(String[] args) {
    SpringApplication.run(SpringJob.class, args);
  }
}
