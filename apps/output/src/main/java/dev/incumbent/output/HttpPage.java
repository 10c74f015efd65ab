package dev.incumbent.output;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** An HTTP response: status, content type and body. */
public record HttpPage(int status, String contentType, String text) {
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;
  private static final String PLAIN = "text/plain; charset=utf-8";
  private static final int NO_BODY = -1;

  /** The page at one path. */
  public interface Route {
    /** Renders it, and throws {@link IllegalArgumentException} for an invalid parameter. */
    HttpPage render(Map<String, String> parameters);
  }

  /** A probe's response: 200 for yes or 503 for no, with one human-readable line. */
  public static HttpPage verdict(boolean yes, String line) {
    return line(yes ? OK : UNAVAILABLE, line);
  }

  /** One line of plain text. */
  public static HttpPage line(int status, String line) {
    return new HttpPage(status, PLAIN, line + "\n");
  }

  /** A successful response in UTF-8. */
  public static HttpPage of(String mediaType, String text) {
    return new HttpPage(OK, mediaType + "; charset=utf-8", text);
  }

  /** A JSON object on one line. */
  public static HttpPage json(int status, JsonObject object) {
    return new HttpPage(status, "application/json", object + "\n");
  }

  /** A response in the Prometheus text format. */
  public static HttpPage metrics(PrometheusText metrics) {
    return new HttpPage(OK, PrometheusText.CONTENT_TYPE, metrics.toString());
  }

  /** Sends this response, and closes the exchange. */
  public void send(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean head = exchange.getRequestMethod().equals("HEAD");
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", contentType);
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      exchange.sendResponseHeaders(status, head ? NO_BODY : bytes.length);
      if (!head) {
        try (OutputStream body = exchange.getResponseBody()) {
          body.write(bytes);
        }
      }
    }
  }
}
