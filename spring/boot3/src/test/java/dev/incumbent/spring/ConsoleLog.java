package dev.incumbent.spring;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Captures what applications log during a test of an isolated class. The extension of Spring Boot 4
 * for this requires JUnit 6.
 */
final class ConsoleLog implements BeforeEachCallback, AfterEachCallback {
  private final ByteArrayOutputStream captured = new ByteArrayOutputStream();
  private PrintStream console = System.out;

  @Override
  public void beforeEach(ExtensionContext test) {
    console = System.out;
    System.setOut(new PrintStream(captured, true, StandardCharsets.UTF_8));
  }

  @Override
  public void afterEach(ExtensionContext test) {
    System.setOut(console);
    console.print(text());
  }

  String text() {
    return captured.toString(StandardCharsets.UTF_8);
  }
}
