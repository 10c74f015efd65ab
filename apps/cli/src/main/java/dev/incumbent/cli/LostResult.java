package dev.incumbent.cli;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.output.Output;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ParseResult;

/** Decides how the process ends after a write to its stdout has failed. */
final class LostResult {
  /** The commands whose output is a log, and not a result. */
  private static final String SERVICES = "run|agent|server|dev|ui|exporter";

  private static final String READ_ONLY =
      "status|list|show|observe|wait|check|get|history|clients|schema|completion|help|version";

  private LostResult() {}

  /**
   * Reports the loss unless the reader chose to leave, as {@code head} does. Returns the exit code.
   */
  static int report(ParseResult parsed, int code, Output output) {
    boolean help = parsed.isUsageHelpRequested() || parsed.isVersionHelpRequested();
    if (parsed.hasSubcommand() && !help) {
      return report(parsed.subcommand(), code, output);
    }
    boolean dryRun = help || parsed.hasMatchedOption("check") || parsed.hasMatchedOption("print");
    boolean service = parsed.commandSpec().qualifiedName().matches("incumbent (" + SERVICES + ")");
    if (code == ExitCode.FAILED || (service && !dryRun) || isClosedPipe()) {
      return code;
    }
    String effect = "The command succeeded, so any change that it made took effect";
    if (dryRun || parsed.commandSpec().name().matches(READ_ONLY)) {
      effect = "Nothing was changed";
    } else if (code != ExitCode.DONE) {
      effect = "The command's own exit code was " + code + ", and a change may have taken effect";
    }
    String cause = "the result could not be written to stdout, which may be full or closed. ";
    output.failure(Failure.of(FailureCode.UNAVAILABLE, cause + effect));
    return ExitCode.FAILED;
  }

  /**
   * Java reports EPIPE only as localized text, so this looks at the file's type. A non-blocking
   * pipe also fails when it is full, but then a channel's write does not throw. Windows does not
   * tell the type, so every failure counts as a closed pipe there.
   */
  private static boolean isClosedPipe() {
    try {
      int type = (int) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & 0xF000;
      if (type == 0x1000 || type == 0xC000) { // S_IFIFO, S_IFSOCK
        ByteBuffer newline = ByteBuffer.wrap(new byte[] {'\n'});
        new FileOutputStream(FileDescriptor.out).getChannel().write(newline);
      }
      return false;
    } catch (IOException | UnsupportedOperationException _) {
      return true;
    }
  }
}
