package dev.incumbent.examples.job;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Start any number of replicas on one database: each minute is reported once. */
@SpringBootApplication
@EnableScheduling
public class SpringJob {
  /** Arguments: settings, such as {@code --spring.datasource.url=jdbc:postgresql://db/app}. */
  public static void main(String[] args) {
    SpringApplication.run(SpringJob.class, args);
  }
}
