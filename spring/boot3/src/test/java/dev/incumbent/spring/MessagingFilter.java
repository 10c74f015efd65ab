package dev.incumbent.spring;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/**
 * Keeps Spring Boot 3.5 from configuring brokers and Spring Integration in every test, only because
 * they are on the class path. Spring Boot 4 has modules for that, which the tests leave out.
 */
final class MessagingFilter implements AutoConfigurationImportFilter {
  @Override
  public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[classes.length];
    for (int i = 0; i < classes.length; i++) {
      matches[i] =
          classes[i] == null
              || !classes[i].matches(".*\\.(Kafka|Integration|Jms|ActiveMQ|Rabbit)\\w+");
    }
    return matches;
  }
}
