# Alert rules for the nodes of the built-in cluster, scraped as the job "incumbent".
# See docs/operations/monitoring.md.
# The labels cluster, namespace and job tell installations apart.
groups:
  - name: incumbent-nodes
    rules:
      - alert: IncumbentNoQuorum
        expr: >-
          group by (cluster, namespace, job) (last_over_time(incumbent_node_leading[1d]))
          unless group by (cluster, namespace, job) (incumbent_node_leading == 1)
          or absent_over_time(incumbent_node_leading[1d])
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'The cluster has no Raft leader, so no lease can be renewed.'
          description: >-
            Start the missing nodes that `incumbent status` names. If they are lost, see docs/operations/backup.md. If
            you have removed the cluster, silence this alert for a day.
      - alert: IncumbentNodeDown
        expr: up{job="incumbent"} == 0 or incumbent_node_ready == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} is down or not ready.'
          description: >-
            Run `incumbent status`, and start the node. To replace it, see docs/operations/members.md.
      - alert: IncumbentDiskNearlyFull
        expr: incumbent_node_disk_nearly_full == 1
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} has less than 512 MiB of free disk space.'
          description: >-
            Free some space. A node exits when its disk is full.
      # Longer than the range, so that one slow sync on a quiet cluster does not fire it.
      - alert: IncumbentSlowDiskSync
        expr: >-
          rate(incumbent_node_disk_sync_duration_seconds_bucket{le="0.25"}[5m])
          / ignoring (le) rate(incumbent_node_disk_sync_duration_seconds_count[5m]) < 0.9
          or incumbent_node_disk_too_slow == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The syncs of node {{ $labels.instance }} are too slow for Raft elections, or over 10% exceed 250 ms.'
          description: >-
            Give the node's data directory a disk of its own. While incumbent_node_disk_too_slow is 1, Raft elections
            may fail. If all disks are slow, raise election-timeout-max on every node to five times the duration of a
            sync, but to at most a fifth of the shortest TTL.
      - alert: IncumbentSlowCommit
        expr: >-
          rate(incumbent_node_commit_duration_seconds_bucket{le="0.5"}[5m])
          / ignoring (le) rate(incumbent_node_commit_duration_seconds_count[5m]) < 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Over 10% of the commits of Raft leader {{ $labels.instance }} take more than 500 ms.'
          description: >-
            Check the nodes' disks. If only commits are slow, check the network.
      - alert: IncumbentTokensRunOut
        expr: min by (cluster, namespace, job) (incumbent_node_tokens_left) < 2 ^ 40
        labels:
          severity: warning
        annotations:
          summary: 'Fewer than 2^40 fencing tokens remain.'
          description: >-
            Move to a new cluster, because a token floor was raised almost to the maximum. See
            docs/operations/changing-coordinators.md.
      - alert: IncumbentCertificateExpires
        expr: incumbent_node_certificate_expiry_timestamp_seconds < time() + 28 * 86400
        labels:
          severity: warning
        annotations:
          summary: 'The certificate of node {{ $labels.instance }} expires within 28 days.'
          description: >-
            Renew it with `incumbent certs rotate` or your own CA. If the CA expires too, replace that first. See
            docs/operations/security.md.
      - alert: IncumbentClientCertificateExpires
        expr: incumbent_node_peer_certificate_expiry_timestamp_seconds < time() + 28 * 86400
        labels:
          severity: warning
        annotations:
          summary: 'The certificate of a client or peer of node {{ $labels.instance }} expires within 28 days.'
          description: >-
            Find the client with `incumbent clients`. Issue a new credential, and replace its file. See
            docs/operations/security.md.
      - alert: IncumbentCredentialNotReloaded
        expr: incumbent_node_credential_reload_failed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.instance }} cannot use its changed credential file.'
          description: >-
            Replace the file. Until then, the previous credential stays in use, and new revocations do not apply.
