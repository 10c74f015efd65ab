package dev.incumbent.fence.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.WriterIdentity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;

/**
 * For each token on its input, claims and writes until it is rejected. It prints each acknowledged
 * value, and then "ended TOKEN".
 */
final class WriterProcess {
  static final int REPEATS = 2_000;

  private WriterProcess() {}

  public static void main(String[] arguments) throws IOException {
    FileFence fence = FileFence.of(Path.of(arguments[0]));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      long token = Long.parseLong(line);
      try {
        fence.claim(FileScope.claim(token));
        FencedDirectory directory = fence.as(WriterIdentity.of(FileScope.claim(token)));
        for (int i = 0; ; i++) {
          String value = token + "-" + i;
          directory.replace("state", (value + ";").repeat(REPEATS).getBytes(UTF_8));
          directory.append(FileScope.LOG, value.getBytes(UTF_8));
          System.out.println(value);
        }
      } catch (IncumbentException _) {
        System.out.println("ended " + token);
      }
    }
  }
}
