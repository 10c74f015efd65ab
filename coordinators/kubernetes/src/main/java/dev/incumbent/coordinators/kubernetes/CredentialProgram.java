package dev.incumbent.coordinators.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.client.Config.ExecCredential;
import io.fabric8.kubernetes.client.Config.ExecCredentialStatus;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.kubernetes.client.utils.Utils;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs a kubeconfig's credential program. fabric8 would log the output of one that fails, which can
 * contain a token, to a logger that the application's own client shares.
 */
final class CredentialProgram {
  private static final int MAX_OUTPUT_BYTES = 1 << 20;

  private CredentialProgram() {}

  /** Replaces the user's program by the credentials that it prints, if it prints any. */
  static void replaceByResult(AuthInfo user) {
    ExecCredentialStatus status = run(user.getExec()).orElseGet(ExecCredentialStatus::new);
    user.setExec(null);
    // The JDK's error for an invalid header would quote the token.
    if (status.token != null && status.token.strip().matches("[ -~]+")) {
      user.setToken(status.token.strip());
    } else if (Utils.isNotNullOrEmpty(status.clientCertificateData)
        && Utils.isNotNullOrEmpty(status.clientKeyData)) {
      user.setClientCertificateData(base64(status.clientCertificateData));
      user.setClientKeyData(base64(status.clientKeyData));
    }
  }

  private static Optional<ExecCredentialStatus> run(ExecConfig exec) {
    try {
      Process process = builder(exec).start();
      try (InputStream output = process.getInputStream()) {
        process.getOutputStream().close();
        String text = new String(output.readNBytes(MAX_OUTPUT_BYTES), UTF_8);
        return Optional.ofNullable(Serialization.unmarshal(text, ExecCredential.class))
            .map(it -> it.status);
      }
    } catch (IOException | RuntimeException _) {
      // A parser's error quotes the output. The call that the server rejects names the program.
      return Optional.empty();
    }
  }

  private static ProcessBuilder builder(ExecConfig exec) {
    // Only cmd.exe finds a batch file by its bare name.
    List<String> command =
        new ArrayList<>(
            Utils.isWindowsOperatingSystem() ? Utils.getCommandPlatformPrefix() : List.of());
    command.add(exec.getCommand());
    command.addAll(orEmpty(exec.getArgs()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.DISCARD);
    orEmpty(exec.getEnv()).forEach(it -> builder.environment().put(it.getName(), it.getValue()));
    return builder;
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  private static String base64(String pem) {
    return Base64.getEncoder().encodeToString(pem.getBytes(UTF_8));
  }
}
