package dev.incumbent.coordinators.etcd;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** An authority of a test's own, and what it signs: PEM files, by the JDK's keytool. */
final class Certificates {
  private static final String PASSWORD = "only-for-this-test";

  private final Path directory;

  Certificates(Path directory) throws Exception {
    this.directory = directory;
    keytool("-genkeypair", "-alias", "ca", "-keyalg", "EC", "-dname", "CN=ca", "-ext", "bc:c");
    write("ca.pem", keytool("-exportcert", "-rfc", "-alias", "ca"));
  }

  Path ca() {
    return directory.resolve("ca.pem");
  }

  Path cert(String name) {
    return directory.resolve(name + ".pem");
  }

  Path key(String name) {
    return directory.resolve(name + ".key");
  }

  /** Makes a key, and a certificate for that name and loopback. */
  void sign(String name) throws Exception {
    keytool("-genkeypair", "-alias", name, "-keyalg", "EC", "-dname", "CN=" + name);
    write(name + ".csr", keytool("-certreq", "-alias", name));
    String request = directory.resolve(name + ".csr").toString();
    String[] sign = {"-gencert", "-rfc", "-alias", "ca", "-ext", "san=ip:127.0.0.1"};
    List<String> command = new ArrayList<>(List.of(sign));
    command.addAll(List.of("-infile", request));
    write(name + ".pem", keytool(command.toArray(String[]::new)));
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(directory.resolve("keys.p12"))) {
      store.load(in, PASSWORD.toCharArray());
    }
    byte[] key = store.getKey(name, PASSWORD.toCharArray()).getEncoded();
    String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
    write(name + ".key", "-----BEGIN PRIVATE KEY-----\n" + lines + "\n-----END PRIVATE KEY-----\n");
  }

  private void write(String file, String content) throws IOException {
    Files.writeString(directory.resolve(file), content);
  }

  private String keytool(String... arguments) throws Exception {
    Path tool = Path.of(System.getProperty("java.home"), "bin", "keytool");
    List<String> command = new ArrayList<>();
    command.addAll(List.of(tool.toString(), "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("-keystore", directory.resolve("keys.p12").toString()));
    command.addAll(List.of("-storepass", PASSWORD));
    Path log = directory.resolve("keytool.log");
    Process run =
        new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile())).start();
    String printed = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (run.waitFor() != 0) {
      throw new IOException("keytool failed: " + printed + Files.readString(log));
    }
    return printed;
  }
}
