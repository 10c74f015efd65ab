package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.kubernetes.client.utils.Utils;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a kubeconfig with fabric8 6.13, 7 or 8, and adds what they omit from it. */
final class Kubeconfigs {
  private static final String LOOPBACK = "https://(localhost|127\\.[.\\d]+|\\[::1])([:/].*)?";

  private Kubeconfigs() {}

  /**
   * Reads the settings, and runs the credential program if there is one.
   *
   * @param file null for the default kubeconfig, or else the pod's service account
   */
  static Config read(@Nullable String file, @Nullable String context) {
    Config config = file == null ? Config.autoConfigure(context) : readFile(file, context);
    String proxy = cluster(config).map(Cluster::getProxyUrl).orElse("");
    if (!proxy.isEmpty()) {
      // fabric8 uses an http:// proxy only for an http:// server.
      config.setHttpProxy(proxy);
      config.setHttpsProxy(proxy);
      // kubectl ignores NO_PROXY here. It still lets users bypass SOCKS, which is not supported.
      config.setNoProxy(proxy.startsWith("socks") ? config.getNoProxy() : null);
    } else if (file != null && !config.getMasterUrl().matches(LOOPBACK)) {
      // Only these variables: fabric8's others could select another cluster or namespace.
      config.setHttpsProxy(Utils.getSystemPropertyOrEnvVar(Config.KUBERNETES_HTTPS_PROXY));
      String except =
          Utils.getSystemPropertyOrEnvVar(Config.KUBERNETES_NO_PROXY, System.getenv("no_proxy"));
      config.setNoProxy(Utils.isNullOrEmpty(except) ? null : except.split(",", 0));
    }
    return config;
  }

  @SuppressWarnings("removal")
  private static Config readFile(String file, @Nullable String context) {
    try {
      return Config.fromKubeconfig(context, new File(file));
    } catch (NoSuchMethodError beforeVersion7) {
      @SuppressWarnings("deprecation") // Version 6.13 has no other method that takes a context.
      Config config = Config.fromKubeconfig(context, text(new File(file)), file);
      // This method lets variables override the file. All versions must find the same Leases.
      cluster(config).map(Cluster::getServer).ifPresent(config::setMasterUrl);
      config.setNamespace(config.getCurrentContext().getContext().getNamespace());
      return config;
    }
  }

  static boolean hasCredentials(Config config) {
    return config.getAuthProvider() != null
        || config.getUsername() != null
        || Stream.of(
                config.getAutoOAuthToken(), config.getClientCertData(), config.getClientCertFile())
            .anyMatch(Utils::isNotNullOrEmpty);
  }

  /** Returns the credential program if it has failed, which fabric8 only logs. */
  static Optional<String> failedProgram(Config config) {
    if (hasCredentials(config)) {
      return Optional.empty();
    }
    return parse(config, it -> it.getFileWithAuthInfo())
        .flatMap(it -> it.getUsers().stream())
        .filter(it -> it.getName().equals(config.getCurrentContext().getContext().getUser()))
        .findFirst()
        .map(it -> it.getUser() == null ? null : it.getUser().getExec())
        .map(it -> it.getCommand());
  }

  /** Returns the current context's cluster; empty without a kubeconfig. */
  static Optional<Cluster> cluster(Config config) {
    return parse(config, it -> it.getFileWithCluster())
        .flatMap(it -> it.getClusters().stream())
        .filter(it -> it.getName().equals(config.getCurrentContext().getContext().getCluster()))
        .findFirst()
        .map(it -> it.getCluster());
  }

  /**
   * @param source selects one of the merged files. Pass a lambda: a reference to a missing method
   *     fails in the caller
   */
  private static Stream<io.fabric8.kubernetes.api.model.Config> parse(
      Config config, Function<Config, @Nullable File> source) {
    File file;
    try {
      file = source.apply(config);
    } catch (NoSuchMethodError beforeVersion7) {
      file = config.getCurrentContext() == null ? null : config.getFile();
    }
    return Stream.ofNullable(file)
        .map(it -> Serialization.unmarshal(text(it), io.fabric8.kubernetes.api.model.Config.class));
  }

  private static String text(File file) {
    try {
      return new String(Files.readAllBytes(file.toPath()), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
