package dev.incumbent.spring;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** Configures JPA, JSON and HTTP clients only in the tests that start a web application. */
final class WebStackFilter implements AutoConfigurationImportFilter, EnvironmentAware {
  private static final String STACK =
      ".*\\.\\w*(Jpa|Hibernate|Jackson|Http|Rest|Tomcat|Repositor)\\w+";

  private boolean isWeb;

  @Override
  public void setEnvironment(Environment environment) {
    isWeb = "servlet".equals(environment.getProperty("spring.main.web-application-type"));
  }

  @Override
  public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
    boolean[] matches = new boolean[classes.length];
    for (int i = 0; i < classes.length; i++) {
      matches[i] = isWeb || classes[i] == null || !classes[i].matches(STACK);
    }
    return matches;
  }
}
