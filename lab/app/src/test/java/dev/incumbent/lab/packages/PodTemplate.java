package dev.incumbent.lab.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Does on a {@link Host} what an image build and a kubelet do with the shipped files. */
final class PodTemplate {
  static final String NAMESPACE = "elections";
  static final String LOG = "/run/pod.log";

  private static final Path DIST = Network.ROOT.resolve("apps/cli/src/dist");

  private final Map<String, Object> objects = new HashMap<>();
  private final Object pod;
  private final Object container;

  PodTemplate() throws IOException {
    String manifests = Files.readString(DIST.resolve("kubernetes/incumbent.yaml"));
    for (Object object : new Load(LoadSettings.builder().build()).loadAllFromString(manifests)) {
      objects.put(text(object, "kind"), object);
    }
    pod = at(objects, "StatefulSet.spec.template.spec");
    container = list(pod, "containers").getFirst();
  }

  /**
   * Runs the container file, and mounts the volumes. The host has the JRE and no network, so the
   * instruction that installs packages is skipped.
   */
  void create(Host host) throws Exception {
    host.run(
        "mkdir /run/context; tar -xzf incumbent-*.tar.gz --strip-components=1 -C /run/context");
    for (String line : containerFile().toList()) {
      String arguments = line.substring(line.indexOf(' ') + 1);
      if (line.startsWith("COPY ")) {
        host.run("set -- " + arguments + "; mkdir -p ${2%/*}; cp -r /run/context/$1 $2");
      } else if (line.startsWith("RUN ") && !line.contains("apt-get")) {
        host.run(arguments);
      }
    }
    host.write(
        mount("config") + "/server.yaml",
        (String) ((Map<?, ?>) at(objects, "ConfigMap.data")).get("server.yaml"));
    host.run(
        """
        [ -d certs ] || incumbent certs init certs
        install -D -m 440 -g %1$s certs/node.pem %2$s/node.pem
        mount -t tmpfs -o mode=2775,gid=%1$s volume %3$s
        """
            .formatted(text(pod, "securityContext.fsGroup"), mount("credential"), mount("data")));
  }

  /** Starts the container. {@code configMaps} has the value of each optional one that exists. */
  void start(Host host, String name, Map<String, String> configMaps) throws Exception {
    Map<String, String> fields = Map.of("metadata.name", name, "metadata.namespace", NAMESPACE);
    StringBuilder environment = new StringBuilder("PATH=/usr/local/bin:/usr/bin:/bin");
    for (Object variable : list(container, "env")) {
      String value = text(variable, "value");
      value += fields.getOrDefault(text(variable, "valueFrom.fieldRef.fieldPath"), "");
      value += configMaps.getOrDefault(text(variable, "valueFrom.configMapKeyRef.name"), "");
      if (!value.isEmpty()) {
        environment.append(" '%s=%s'".formatted(text(variable, "name"), value));
      }
    }
    host.background(
        "pod",
        "exec read-only %s setpriv --reuid %s --regid %s --clear-groups --no-new-privs env -i %s %s %s"
            .formatted(
                mount("data"),
                text(pod, "securityContext.runAsUser"),
                text(pod, "securityContext.runAsGroup"),
                environment,
                instructions("ENTRYPOINT").getFirst().replaceAll("[\\[\\],]", " "),
                list(container, "args").stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(" "))));
  }

  /** Returns whether a probe, sent to the pod's address, succeeds. */
  boolean probe(Host host, String address, String probe) throws Exception {
    Object port = named(list(container, "ports"), text(container, probe + ".httpGet.port"));
    String url =
        address + ":" + text(port, "containerPort") + text(container, probe + ".httpGet.path");
    return host.attempt("curl --fail --max-time 10 http://" + url).code() == 0;
  }

  /** The name that the headless service gives a pod. */
  String dnsName(String name) {
    return name + "." + text(objects, "Service.metadata.name") + "." + NAMESPACE + ".svc";
  }

  private String mount(String volume) {
    return text(named(list(container, "volumeMounts"), volume), "mountPath");
  }

  private static Stream<String> containerFile() throws IOException {
    return Files.readString(DIST.resolve("Containerfile")).replace("\\\n", "").lines();
  }

  private static List<String> instructions(String keyword) throws IOException {
    return containerFile()
        .filter(line -> line.startsWith(keyword + " "))
        .map(line -> line.substring(keyword.length()))
        .toList();
  }

  private static Object named(List<?> items, String name) {
    return items.stream().filter(it -> text(it, "name").equals(name)).findFirst().orElseThrow();
  }

  private static List<?> list(Object node, String path) {
    return (List<?>) at(node, path);
  }

  private static String text(Object node, String path) {
    return at(node, path).toString();
  }

  /** Returns an empty text for a missing field. */
  private static Object at(Object node, String path) {
    for (String key : path.split("\\.", -1)) {
      node = node instanceof Map<?, ?> map && map.containsKey(key) ? map.get(key) : "";
    }
    return node;
  }
}
