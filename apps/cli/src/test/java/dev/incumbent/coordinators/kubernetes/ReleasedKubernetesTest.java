package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.released.Released;
import dev.incumbent.cli.released.ReleasedRecords;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseList;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1: the Leases that released versions left in Kubernetes come back whole. */
final class ReleasedKubernetesTest {
  @ParameterizedTest
  @EnumSource(names = {"V0_2", "V0_3"})
  void opensTheLeasesOfAReleasedVersion(Released release) throws Exception {
    String list = ReleasedRecords.dump(release, "kubernetes").toString();
    Map<String, Lease> leases = new HashMap<>();
    for (Lease lease : new KubernetesSerialization().unmarshal(list, LeaseList.class).getItems()) {
      leases.put(lease.getMetadata().getName(), lease);
    }
    String id =
        LeaseFormat.annotation(leases.get(LeaseNames.COORDINATOR), LeaseFormat.CLUSTER)
            .orElseThrow();

    ReleasedRecords.assertOpensWhole(
        release,
        "kubernetes",
        id,
        election -> {
          Lease lease = leases.get(LeaseNames.of(election));
          LeaseView view = LeaseView.of(lease);
          assertThat(lease.getMetadata().getLabels()).containsKey(LeaseFormat.LABEL);
          assertThat(LeaseFormat.annotation(lease, LeaseFormat.ELECTION))
              .contains(election.value());
          assertThat(view.isOfAnother()).as("taken for another elector's Lease").isFalse();
          return LeaseFormat.stored(lease, view);
        });
  }
}
