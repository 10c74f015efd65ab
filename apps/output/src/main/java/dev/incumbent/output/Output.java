package dev.incumbent.output;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import dev.incumbent.error.Failure;
import dev.incumbent.spi.Secrets;
import java.io.PrintStream;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Writes a command's result to stdout, as text or as one JSON object per line, and everything else
 * to stderr.
 *
 * <p>Thread-safe. Each line is written whole.
 */
public final class Output {
  /** A class of its own, so that a command that prints text does not load Gson. */
  private static final class JsonPrinter {
    static final Gson GSON = new GsonBuilder().disableHtmlEscaping().serializeNulls().create();
  }

  private final PrintStream out;
  private final PrintStream err;
  private final boolean json;
  private final boolean quiet;
  private final UnaryOperator<String> redactor;

  public Output(PrintStream out, PrintStream err, boolean json, boolean quiet) {
    this(out, err, json, quiet, Secrets::mask);
  }

  /** An output whose notes, warnings and errors pass through {@code redactor}. */
  public Output(
      PrintStream out,
      PrintStream err,
      boolean json,
      boolean quiet,
      UnaryOperator<String> redactor) {
    this.redactor = redactor;
    this.out = out;
    this.err = err;
    this.json = json;
    this.quiet = quiet;
  }

  public boolean isJson() {
    return json;
  }

  /** Prints a result as text or JSON. Only the supplier of the selected format is called. */
  public void answer(Supplier<String> text, Supplier<JsonObject> object) {
    println(out, json ? JsonPrinter.GSON.toJson(object.get()) : text.get());
  }

  /** Prints bytes as they are. */
  public void raw(byte[] bytes) {
    synchronized (out) {
      out.write(bytes, 0, bytes.length);
      out.flush();
    }
  }

  /** Prints an informational line on stderr, unless {@code --quiet} was given. */
  public void note(String line) {
    if (!quiet) {
      println(err, "incumbent: " + redact(line));
    }
  }

  /** Prints a remark about a result on stderr. Omitted with JSON, where the result includes it. */
  public void aside(String line) {
    if (!json) {
      note(line);
    }
  }

  /** Prints a line on stderr, even with {@code --quiet}. */
  public void warn(String line) {
    println(err, "incumbent: " + redact(line));
  }

  /** Prints why a command failed. */
  public void failure(Failure failure) {
    Failure shown =
        new Failure(
            failure.code(), redact(failure.message()), redact(failure.value()), failure.allowed());
    println(err, json ? JsonPrinter.GSON.toJson(error(shown)) : "incumbent: " + shown.message());
  }

  /** Removes secrets from a message that becomes part of an answer. */
  public String redact(String message) {
    return redactor.apply(message);
  }

  private static void println(PrintStream stream, String line) {
    synchronized (stream) {
      stream.println(line);
      stream.flush();
    }
  }

  /** The form of a constant in text and JSON: {@code NO_QUORUM} becomes {@code no-quorum}. */
  public static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The JSON form of a failure. */
  public static JsonObject error(Failure failure) {
    JsonObject inner = new JsonObject();
    inner.addProperty("code", word(failure.code()));
    inner.addProperty("message", failure.message());
    inner.addProperty("value", failure.value());
    inner.addProperty("allowed", failure.allowed());
    JsonObject outer = new JsonObject();
    outer.add("error", inner);
    return outer;
  }
}
