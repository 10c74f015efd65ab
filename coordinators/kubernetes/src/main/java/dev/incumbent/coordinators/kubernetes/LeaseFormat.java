package dev.incumbent.coordinators.kubernetes;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/** A record in the annotations of a Lease. */
final class LeaseFormat {
  private static final String PREFIX = "incumbent.dev/";

  /** The label on every Lease that contains a record. */
  static final String LABEL = PREFIX + "election";

  static final String ELECTION = PREFIX + "election";
  static final String CLUSTER = PREFIX + "coordinator";
  static final String VERSION = PREFIX + "version";
  static final String TOKEN = PREFIX + "token";
  static final String HOLDER = PREFIX + "holder";
  static final String BODY = PREFIX + "body";
  static final String SPEC = PREFIX + "spec";
  static final String OVERTAKEN = PREFIX + "overtaken";

  /** A unique id per write: two clients may write the same record in the same microsecond. */
  static final String WRITE = PREFIX + "write";

  /**
   * An object's annotations are limited to 256 KiB in total. This is 235 KiB in Base64, which
   * leaves room for the record's other annotations (at most 2 KiB) and those of other tools.
   */
  static final int LARGEST_BODY = 176 << 10;

  private LeaseFormat() {}

  static Optional<String> annotation(Lease lease, String name) {
    return Optional.ofNullable(lease.getMetadata().getAnnotations()).map(it -> it.get(name));
  }

  /** Builds the Lease that stores the coordinator id. */
  static Lease coordinator(String id) {
    return new LeaseBuilder()
        .withNewMetadata()
        .withName(LeaseNames.COORDINATOR)
        .addToAnnotations(CLUSTER, id)
        .endMetadata()
        .build();
  }

  /** Returns a JSON patch that adds the coordinator id to exactly {@code before}. */
  static List<Map<String, Object>> addingId(LeaseView before, String id) {
    return Written.annotating(before, Map.of(CLUSTER, id));
  }

  /** Decodes the record. The Lease must contain one. */
  static StoredRecord stored(Lease lease, LeaseView view) {
    Map<String, String> record = lease.getMetadata().getAnnotations();
    byte[] body = Base64.getDecoder().decode(record.getOrDefault(BODY, ""));
    return new StoredRecord(
        view.version(), view.token(), record.getOrDefault(HOLDER, ""), Bytes.copyOf(body));
  }

  /**
   * A record to be written, with its Lease spec.
   *
   * @param leading the leadership in that record
   */
  record Written(
      LeaseSpec spec, Map<String, String> annotations, Optional<LeaseSpecs.Leading> leading) {
    static Written of(ElectionName election, String cluster, LeaseView before, StoredRecord next) {
      long overtaken = before.overtakenNow();
      Optional<LeaseSpecs.Leading> leading =
          LeaseSpecs.leading(election, next.body()).filter(it -> it.token() > overtaken);
      LeaseSpec spec =
          LeaseSpecs.pausedBy(election, next.body(), LeaseSpecs.next(before, next, leading));
      Map<String, String> record = new TreeMap<>();
      record.put(ELECTION, election.value());
      record.put(CLUSTER, cluster);
      record.put(VERSION, Long.toString(next.version()));
      record.put(TOKEN, Long.toString(next.token()));
      record.put(HOLDER, next.holder());
      record.put(BODY, Base64.getEncoder().encodeToString(next.body().toArray()));
      record.put(SPEC, LeaseSpecs.mark(spec));
      record.put(OVERTAKEN, Long.toString(overtaken));
      record.put(WRITE, UUID.randomUUID().toString());
      return new Written(spec, record, leading);
    }

    Lease create(String namespace, String name) {
      return new LeaseBuilder()
          .withNewMetadata()
          .withNamespace(namespace)
          .withName(name)
          .addToLabels(LABEL, "true")
          .withAnnotations(annotations)
          .endMetadata()
          .withSpec(spec)
          .build();
    }

    /** Returns a JSON patch that replaces exactly {@code before}. */
    List<Map<String, Object>> replacing(LeaseView before) {
      List<Map<String, Object>> steps = annotating(before, annotations);
      if (!before.hasLabels()) {
        steps.add(step("add", "/metadata/labels", Map.of()));
      }
      steps.add(step("add", "/metadata/labels/" + escaped(LABEL), "true"));
      steps.add(step("add", "/spec", spec));
      return steps;
    }

    /**
     * The uid test detects a Lease that was deleted and recreated. The record version test detects
     * a restore from a backup, after which the API server reuses resource versions.
     */
    private static List<Map<String, Object>> annotating(
        LeaseView before, Map<String, String> annotations) {
      List<Map<String, Object>> steps = new ArrayList<>();
      steps.add(step("test", "/metadata/uid", before.uid()));
      steps.add(step("test", "/metadata/resourceVersion", before.resourceVersion()));
      if (before.version() != 0) {
        steps.add(step("test", annotation(VERSION), Long.toString(before.version())));
      }
      if (!before.hasAnnotations()) {
        steps.add(step("add", "/metadata/annotations", Map.of()));
      }
      annotations.forEach((name, value) -> steps.add(step("add", annotation(name), value)));
      return steps;
    }

    private static String annotation(String name) {
      return "/metadata/annotations/" + escaped(name);
    }

    private static String escaped(String name) {
      return name.replace("/", "~1");
    }

    private static Map<String, Object> step(String does, String path, Object value) {
      return Map.of("op", does, "path", path, "value", value);
    }
  }
}
