package dev.incumbent.coordinators.s3;

import dev.incumbent.kit.store.StoreServer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * A server on loopback, with one bucket. Every URI and client that it hands out has static dummy
 * credentials, a region and a loopback endpoint.
 */
public abstract class S3Server implements StoreServer {
  public static final String BUCKET = "tests";
  public static final String SECRET = "not-to-be-shown";

  /** Returns a client that may do everything. */
  public abstract S3Client admin();

  /** Returns the builder of an ordinary client, which retries. */
  public static S3ClientBuilder client(String user, int port) {
    return S3Client.builder()
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create(user, SECRET)))
        .region(Region.US_EAST_1)
        .endpointOverride(URI.create("http://127.0.0.1:" + port))
        .forcePathStyle(true)
        .httpClientBuilder(UrlConnectionHttpClient.builder().socketTimeout(Duration.ofSeconds(30)))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .serviceConfiguration(it -> it.chunkedEncodingEnabled(false))
        .overrideConfiguration(it -> it.addExecutionInterceptor(S3Bucket.NO_EXPECT));
  }

  public static String url(String user, int port, String path) {
    return "s3://%s:%s@%s/%s?region=us-east-1&endpoint=http://127.0.0.1:%s"
        .formatted(user, SECRET, BUCKET, path, port);
  }

  @Override
  public String url(int at) {
    return url("candidate", at, "incumbent");
  }

  public byte[] get(String key) {
    return admin().getObjectAsBytes(it -> it.bucket(BUCKET).key(key)).asByteArray();
  }

  public void put(String key, byte[] bytes) {
    admin().putObject(it -> it.bucket(BUCKET).key(key), RequestBody.fromBytes(bytes));
  }

  public void delete(String key) {
    admin().deleteObject(it -> it.bucket(BUCKET).key(key));
  }

  public List<String> keys(String prefix) {
    return admin().listObjectsV2(it -> it.bucket(BUCKET).prefix(prefix)).contents().stream()
        .map(S3Object::key)
        .toList();
  }
}
