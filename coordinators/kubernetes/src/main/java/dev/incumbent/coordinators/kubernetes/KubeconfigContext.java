package dev.incumbent.coordinators.kubernetes;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.api.model.Config;
import io.fabric8.kubernetes.api.model.ExecConfig;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedCluster;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.kubernetes.client.utils.Utils;
import java.io.File;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The context that fabric8 selects from a list of kubeconfigs, with its cluster and its user. The
 * first file that defines a name wins. All paths are absolute.
 *
 * @param user contains credentials; never printed
 */
record KubeconfigContext(
    NamedContext context, Optional<NamedCluster> cluster, Optional<NamedAuthInfo> user) {

  /** Selects the context with this name, or else the current one. Runs no program. */
  static Optional<KubeconfigContext> find(List<File> files, @Nullable String name) {
    List<Config> all = files.stream().flatMap(KubeconfigContext::parse).toList();
    return Stream.concat(Stream.of(name), all.stream().map(Config::getCurrentContext))
        .filter(Utils::isNotNullOrEmpty)
        .flatMap(
            wanted -> entries(all, Config::getContexts).filter(it -> wanted.equals(it.getName())))
        .filter(it -> it.getContext() != null)
        .findFirst()
        .map(it -> select(all, it));
  }

  private static KubeconfigContext select(List<Config> all, NamedContext context) {
    return new KubeconfigContext(
        context,
        entries(all, Config::getClusters)
            .filter(it -> Objects.equals(it.getName(), context.getContext().getCluster()))
            .filter(it -> it.getCluster() != null)
            .findFirst(),
        entries(all, Config::getUsers)
            .filter(it -> Objects.equals(it.getName(), context.getContext().getUser()))
            .filter(it -> it.getUser() != null)
            .findFirst());
  }

  private static <T> Stream<T> entries(List<Config> all, Function<Config, @Nullable List<T>> list) {
    return all.stream().flatMap(it -> Stream.ofNullable(list.apply(it))).flatMap(List::stream);
  }

  private static Stream<Config> parse(File file) {
    String text = Kubeconfigs.text(file);
    List<Config> parsed =
        Stream.ofNullable(text.isEmpty() ? null : Serialization.unmarshal(text, Config.class))
            .toList();
    entries(parsed, Config::getClusters)
        .flatMap(it -> Stream.ofNullable(it.getCluster()))
        .forEach(it -> it.setCertificateAuthority(resolve(file, it.getCertificateAuthority())));
    entries(parsed, Config::getUsers)
        .flatMap(it -> Stream.ofNullable(it.getUser()))
        .forEach(it -> resolvePaths(file, it));
    return parsed.stream();
  }

  private static void resolvePaths(File file, AuthInfo user) {
    user.setClientCertificate(resolve(file, user.getClientCertificate()));
    user.setClientKey(resolve(file, user.getClientKey()));
    ExecConfig exec = user.getExec();
    // A bare name is looked up on the PATH.
    if (exec != null && new File(String.valueOf(exec.getCommand())).getParent() != null) {
      exec.setCommand(resolve(file, exec.getCommand()));
    }
  }

  private static @Nullable String resolve(File file, @Nullable String path) {
    return path == null ? null : file.toPath().toAbsolutePath().resolveSibling(path).toString();
  }

  Optional<Cluster> findCluster() {
    return cluster.map(NamedCluster::getCluster);
  }

  Optional<ExecConfig> findProgram() {
    return user.map(it -> it.getUser().getExec());
  }

  /** Runs the user's program, and returns a kubeconfig that has its result in its place. */
  String logIn() {
    user.ifPresent(it -> CredentialProgram.replaceByResult(it.getUser()));
    Config only = new Config();
    only.setCurrentContext(context.getName());
    only.setContexts(List.of(context));
    only.setClusters(cluster.stream().toList());
    only.setUsers(user.stream().toList());
    return Serialization.asJson(only);
  }

  @Override
  public String toString() {
    return context.getName();
  }
}
