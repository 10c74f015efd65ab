package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.spi.CoordinatorUri;
import io.fabric8.kubernetes.client.Config;
import java.io.File;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A cluster, from the pod's service account or a kubeconfig, and a namespace.
 *
 * @param config contains credentials; never printed
 * @param pod the pod to label while it leads; empty for none
 */
record KubernetesAddress(Config config, String namespace, Optional<String> pod) {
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
  private static final Set<String> SETTINGS = Set.of(CONTEXT, KUBECONFIG, POD_NAME);

  /**
   * Looks at it, and reads the kubeconfig; contacts no server.
   *
   * @throws IllegalArgumentException naming what is wrong, and what is allowed
   */
  static KubernetesAddress of(URI uri) {
    String label = CoordinatorUri.of(uri.toString()).toString();
    Matcher parts = URI_FORM.matcher(uri.toString());
    if (!parts.matches()) {
      throw refused(label, "it is malformed");
    }
    TreeMap<String, String> settings = settings(label, parts.group("settings"));
    Config config = config(label, settings);
    String given = Optional.ofNullable(parts.group("namespace")).orElse("");
    String own = Optional.ofNullable(config.getNamespace()).orElse("default");
    return new KubernetesAddress(
        config,
        require(label, "namespace", given.isEmpty() ? own : given, NAMESPACE),
        Optional.ofNullable(settings.get(POD_NAME)).map(it -> require(label, POD_NAME, it, POD)));
  }

  private static TreeMap<String, String> settings(String label, String text) {
    TreeMap<String, String> settings = new TreeMap<>();
    for (String one : text == null || text.isEmpty() ? new String[0] : text.split("&", -1)) {
      String[] pair = one.split("=", 2);
      if (pair.length < 2 || pair[1].isEmpty() || !SETTINGS.contains(pair[0])) {
        throw refused(label, "setting '" + pair[0] + "' is unknown or has no value");
      }
      String value = CoordinatorUri.decode(pair[1]);
      if (settings.put(pair[0], value) != null) {
        throw refused(label, "setting '" + pair[0] + "' is given twice");
      }
    }
    return settings;
  }

  private static Config config(String label, TreeMap<String, String> settings) {
    String context = settings.get(CONTEXT);
    String file = settings.get(KUBECONFIG);
    if (file != null && !new File(file).isFile()) {
      throw refused(label, "kubeconfig " + file + " does not exist");
    }
    Config config = requireCluster(label, read(label, file, context));
    // The library takes the current one for one that is not there.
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
      return file == null
          ? Config.autoConfigure(context)
          : Config.fromKubeconfig(context, new File(file));
    } catch (RuntimeException e) {
      // Parsers repeat what they cannot read, and that holds credentials: without the cause.
      throw refused(label, "the kubeconfig cannot be read");
    }
  }

  /** The library takes a name for the cluster that leads nowhere outside of one. */
  static Config requireCluster(String label, Config config) {
    if (config.getMasterUrl().startsWith(Config.DEFAULT_MASTER_URL)) {
      throw refused(
          label,
          "no cluster is configured. Run in a pod with a service account, or set"
              + " $KUBECONFIG to a kubeconfig that has the context");
    }
    return config;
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

  /** The namespace only: the rest may be secret. */
  @Override
  public String toString() {
    return "kubernetes://" + namespace;
  }
}
