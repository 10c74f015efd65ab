package dev.incumbent.examples.external;

import dev.incumbent.fence.jdbc.FencedDataSource;
import java.io.IOException;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryNTimes;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
@Profile("curator")
class CuratorJob implements AutoCloseable {
  private final Invoices invoices;
  private final CuratorFramework client;
  private final LeaderLatch latch;

  /** Null with the profile {@code unfenced}. */
  private final ExternalFence fence;

  CuratorJob(Invoices invoices, DataSource source, @Value("${zookeeper}") String zookeeper)
      throws Exception {
    this.invoices = invoices;
    fence = source instanceof FencedDataSource it ? new ExternalFence(it, "invoices") : null;
    client = CuratorFrameworkFactory.newClient(zookeeper, 10_000, 5_000, new RetryNTimes(3, 1_000));
    client.start();
    latch = new LeaderLatch(client, "/invoices", UUID.randomUUID().toString());
    latch.start();
  }

  @Scheduled(fixedDelay = 1000)
  void issueInvoice() throws Exception {
    if (!latch.hasLeadership()) {
      return;
    }
    if (fence == null) {
      invoices.issue();
    } else {
      // getLeader() asks ZooKeeper, whereas hasLeadership() reads a local flag.
      fence.asLeader(() -> latch.getLeader().getId().equals(latch.getId()), invoices::issue);
    }
  }

  @Override
  public void close() throws IOException {
    latch.close();
    client.close();
  }
}
