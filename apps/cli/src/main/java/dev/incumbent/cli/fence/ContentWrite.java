package dev.incumbent.cli.fence;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.PipedInput;
import dev.incumbent.cli.ProcessText;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.ContentFence;
import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.output.ShellWords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The write that {@code fence put} makes: one name in one fence, from one source. */
public record ContentWrite(FenceLocation location, WriterIdentity writer, String name) {
  /** Writes the output of a command, if that exits with 0. */
  public void fromCommand(List<String> command, GlobalOptions options) throws Exception {
    try (InputStream content = new ProducerOutput(command)) {
      from(content, false, options);
    }
  }

  /** Writes the content of a file. */
  public void fromFile(String file, GlobalOptions options) throws Exception {
    Path path = ProcessText.path(file);
    if (!Files.isReadable(path) || Files.isDirectory(path)) {
      throw CommandFailedException.badInput(
          "'%s' is not a readable file: give a file, - for stdin, or -- and a command"
              .formatted(file));
    }
    try (InputStream content = Files.newInputStream(path)) {
      from(content, PipedInput.isPipe(path), options);
    }
  }

  /** Writes the standard input. */
  public void fromStdin(GlobalOptions options) throws Exception {
    from(options.surroundings().in(), PipedInput.isStdinPipe(), options);
  }

  /** Writes everything up to the end of the stream, and prints the result. */
  private void from(InputStream source, boolean isPipe, GlobalOptions options) throws Exception {
    location.requireEncodable("name", name);
    try (ManagedFence fence =
        location.forElection(writer.space().election().value()).open(options)) {
      if (!(fence instanceof ContentFence store)) {
        throw CommandFailedException.badInput(
            "fence '%s' does not hold files: use a file:, s3: or redis: fence".formatted(location));
      }
      String remedy = "incumbent fence put " + ShellWords.quote(name) + " /dev/null";
      InputStream content = isPipe ? PipedInput.requireContent(source, "file", remedy) : source;
      JsonObject object =
          location.call(() -> {
            store.replace(writer, name, content);
            return FenceSpaces.json(fence.scope(), writer.space());
          });
      object.addProperty("name", name);
      object.addProperty("token", writer.token().value());
      // Cron mails whatever a script prints.
      if (options.output().isJson()) {
        options.output().answer(() -> "", () -> object);
      }
    } catch (IOException e) {
      String message = "'%s' was not written: %s".formatted(name, describe(e));
      throw new CommandFailedException(
          ExitCode.CONTENT_FAILED, Failure.of(FailureCode.UNAVAILABLE, message));
    }
  }

  /** The message of a FileSystemException is often only the path of a staged file. */
  private String describe(IOException e) {
    if (e instanceof AccessDeniedException) {
      return "permission denied in %s. Give this user write access".formatted(location);
    }
    if (e instanceof FileSystemException known) {
      return Objects.requireNonNullElse(known.getReason(), known.toString());
    }
    return String.valueOf(e.getMessage());
  }
}
