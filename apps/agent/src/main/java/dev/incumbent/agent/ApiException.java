package dev.incumbent.agent;

import com.google.gson.JsonObject;
import dev.incumbent.output.HttpPage;
import java.util.function.UnaryOperator;

/** A request that is answered with a JSON error. */
final class ApiException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  ApiException(int status, String code, String message) {
    super(message);
    this.status = status;
    this.code = code;
  }

  /** The error for a bound that was reached. */
  static ApiException tooMany(String what, int max) {
    return new ApiException(
        429, "too-many", max + " " + what + ", which is the limit; try again later");
  }

  HttpPage page(UnaryOperator<String> redactor) {
    JsonObject error = new JsonObject();
    error.addProperty("code", code);
    error.addProperty("message", redactor.apply(String.valueOf(getMessage())));
    JsonObject reply = new JsonObject();
    reply.add("error", error);
    return HttpPage.json(status, reply);
  }
}
