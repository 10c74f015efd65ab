# The example in docs/operations/monitoring.md.
groups:
  - name: shop
    rules:
      - alert: OutboxNoStandby
        expr: count by (cluster, namespace, job, election) (incumbent_leading{election="outbox"}) < 2
        for: 10m
        labels:
          severity: warning
