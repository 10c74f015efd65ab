package dev.incumbent.examples.micronaut;

import io.micronaut.runtime.Micronaut;

/** Starts one replica. {@code DATABASE_URL} names its PostgreSQL database. */
public final class Application {
  private Application() {}

  public static void main(String[] args) {
    Micronaut.run(Application.class, args);
  }
}
