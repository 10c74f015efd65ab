package dev.incumbent.spring.internal;

import org.springframework.util.ClassUtils;

/** Which optional libraries the application has. */
public final class Libraries {
  public static final boolean HAS_SPRING_JDBC =
      isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

  private Libraries() {}

  public static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, Libraries.class.getClassLoader());
  }
}
