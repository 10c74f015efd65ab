package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.utils.Utils;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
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
    Optional<KubeconfigContext> selected = KubeconfigContext.find(files(file), context);
    Optional<Cluster> cluster = selected.flatMap(KubeconfigContext::findCluster);
    Config config;
    if (selected.flatMap(KubeconfigContext::findProgram).isPresent()) {
      config = Config.fromKubeconfig(selected.orElseThrow().logIn());
      if (file == null) {
        Config.configFromSysPropsOrEnvVars(config);
      }
    } else {
      config = file == null ? Config.autoConfigure(context) : readFile(file, context);
    }
    if (file != null) {
      // Version 6.13 lets variables override the file. All versions must find the same Leases.
      cluster.map(Cluster::getServer).ifPresent(config::setMasterUrl);
      selected.ifPresent(it -> config.setNamespace(it.context().getContext().getNamespace()));
    }
    String proxy = cluster.map(Cluster::getProxyUrl).orElse("");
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
    } catch (NoSuchMethodError _) {
      @SuppressWarnings("deprecation") // Version 6.13 has no other method that takes a context.
      Config config = Config.fromKubeconfig(context, text(new File(file)), file);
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

  /** Returns the credential program if it has failed. */
  static Optional<String> failedProgram(@Nullable String file, Config config) {
    return hasCredentials(config)
        ? Optional.empty()
        : contextOf(file, config)
            .flatMap(KubeconfigContext::findProgram)
            .map(ExecConfig::getCommand);
  }

  /** Returns the context that these settings were read from; empty without a kubeconfig. */
  static Optional<KubeconfigContext> contextOf(@Nullable String file, Config config) {
    return Optional.ofNullable(config.getCurrentContext())
        .flatMap(it -> KubeconfigContext.find(files(file), it.getName()));
  }

  /** Returns the files that fabric8 reads. */
  private static List<File> files(@Nullable String file) {
    if (file != null) {
      return List.of(new File(file));
    }
    return Utils.getSystemPropertyOrEnvVar(
            Config.KUBERNETES_AUTH_TRYKUBECONFIG_SYSTEM_PROPERTY, true)
        ? defaultFiles().stream().map(File::new).filter(it -> it.isFile() && it.canRead()).toList()
        : List.of();
  }

  private static Collection<String> defaultFiles() {
    try {
      return Config.getKubeconfigFilenames();
    } catch (NoSuchMethodError _) {
      try {
        return List.of((String) Config.class.getMethod("getKubeconfigFilename").invoke(null));
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this version of fabric8 is not supported", e);
      }
    }
  }

  static String text(File file) {
    try {
      return new String(Files.readAllBytes(file.toPath()), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
