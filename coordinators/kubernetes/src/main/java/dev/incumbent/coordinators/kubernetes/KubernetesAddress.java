package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.UriSettings;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.utils.Utils;
import java.io.File;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster, from the pod's service account or a kubeconfig, and a namespace.
 *
 * @param config contains credentials; never printed
 * @param file the kubeconfig that the URI names, if any
 * @param pod the pod to label while it leads; empty for none
 * @param isIncidental whether only the default kubeconfig's current context leads here, outside a
 *     pod. That is often production, on a developer's machine
 */
record KubernetesAddress(
    Config config,
    @Nullable String file,
    String namespace,
    Optional<String> pod,
    boolean isIncidental) {
  static final String FORM =
      "expected kubernetes:/ (the namespace of the pod or of the kubeconfig's context) or"
          + " kubernetes://NAMESPACE, optionally with ?context=NAME, kubeconfig=FILE or"
          + " pod=NAME, joined by &";

  private static final Pattern URI_FORM =
      Pattern.compile("kubernetes:(?://(?<namespace>[^/?#@]*))?/?(?:\\?(?<settings>[^#]*))?");

  private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  private static final Pattern POD = Pattern.compile("[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?");
  private static final String CONTEXT = "context";
  private static final String KUBECONFIG = "kubeconfig";
  private static final String POD_NAME = "pod";

  /**
   * Parses the URI and reads the kubeconfig, without contacting a server.
   *
   * @throws IllegalArgumentException with the cause and the expected form
   */
  static KubernetesAddress of(URI uri) {
    String label = CoordinatorUri.of(uri.toString()).toString();
    Matcher parts = URI_FORM.matcher(uri.toString());
    if (!parts.matches()) {
      throw refused(label, "it is malformed");
    }
    Map<String, String> settings =
        UriSettings.parse(
            parts.group("settings"), why -> refused(label, why), CONTEXT, KUBECONFIG, POD_NAME);
    Config config = config(label, settings);
    String given = Optional.ofNullable(parts.group("namespace")).orElse("");
    String own = Optional.ofNullable(config.getNamespace()).orElse("default");
    boolean isIncidental =
        given.isEmpty()
            && !settings.containsKey(CONTEXT)
            && !settings.containsKey(KUBECONFIG)
            && Utils.getSystemPropertyOrEnvVar(Config.KUBERNETES_SERVICE_HOST_PROPERTY) == null
            && Kubeconfigs.contextOf(null, config).isPresent();
    return new KubernetesAddress(
        config,
        settings.get(KUBECONFIG),
        require(label, "namespace", given.isEmpty() ? own : given, NAMESPACE),
        Optional.ofNullable(settings.get(POD_NAME)).map(it -> require(label, POD_NAME, it, POD)),
        isIncidental);
  }

  void requireMayCampaign() {
    if (isIncidental) {
      throw new IllegalArgumentException(
          ("coordinator 'kubernetes:/' does not campaign outside a pod, because it could take the"
                  + " work from the pods of namespace '%s' in the current context '%s'. Name the"
                  + " namespace that you mean, as in kubernetes://NAMESPACE")
              .formatted(namespace, config.getCurrentContext().getName()));
    }
  }

  /** Reads the same context again. {@link Config#refresh} would lose its proxy. */
  Config reload() {
    var context = config.getCurrentContext();
    return requireCluster(
        toString(), file, read(toString(), file, context == null ? null : context.getName()));
  }

  private static Config config(String label, Map<String, String> settings) {
    String context = settings.get(CONTEXT);
    String file = settings.get(KUBECONFIG);
    if (file != null && !new File(file).isFile()) {
      throw refused(label, "kubeconfig " + file + " does not exist");
    }
    Config config = requireCluster(label, file, read(label, file, context));
    // The library falls back to the current context if the requested one does not exist.
    boolean isThere =
        context == null
            || (config.getCurrentContext() != null
                && context.equals(config.getCurrentContext().getName()));
    if (!isThere) {
      throw refused(label, "the kubeconfig has no context '" + context + "'");
    }
    return config;
  }

  private static Config read(String label, @Nullable String file, @Nullable String context) {
    try {
      return Kubeconfigs.read(file, context);
    } catch (RuntimeException _) {
      // Omit the cause: parser errors quote the input, which contains credentials.
      throw refused(label, "the kubeconfig cannot be read");
    }
  }

  /** Rejects the library's default server address, unless the user or a pod has chosen it. */
  static Config requireCluster(String label, @Nullable String file, Config config) {
    if (config.getMasterUrl().startsWith(Config.DEFAULT_MASTER_URL)
        && !namesCluster(file, config)) {
      throw refused(
          label,
          "no cluster is configured. Run in a pod with a service account, or set"
              + " $KUBECONFIG to a kubeconfig that has the context");
    }
    return config;
  }

  private static boolean namesCluster(@Nullable String file, Config config) {
    return config.getCaCertFile() != null
        || Utils.getSystemPropertyOrEnvVar(Config.KUBERNETES_MASTER_SYSTEM_PROPERTY) != null
        || Utils.getSystemPropertyOrEnvVar(Config.KUBERNETES_SERVICE_HOST_PROPERTY) != null
        || Kubeconfigs.contextOf(file, config).flatMap(KubeconfigContext::findCluster).isPresent();
  }

  private static String require(String label, String what, String value, Pattern form) {
    if (!form.matcher(value).matches()) {
      throw refused(
          label,
          what
              + " '"
              + value
              + "' is not a valid Kubernetes name (at most "
              + (form == NAMESPACE ? 63 : 253)
              + " lower-case letters, digits and -)");
    }
    return value;
  }

  static IllegalArgumentException refused(String label, String why) {
    return new IllegalArgumentException(
        "coordinator '" + label + "' is rejected: " + why + "; " + FORM);
  }

  /** Returns only the namespace, because the other fields may contain secrets. */
  @Override
  public String toString() {
    return "kubernetes://" + namespace;
  }
}
