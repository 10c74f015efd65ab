# Alert rules for the metrics of applications and of `incumbent run --http`. See docs/operations/monitoring.md.
# The labels cluster, namespace and job tell installations apart.
groups:
  - name: incumbent-candidates
    rules:
      - alert: IncumbentCannotLead
        expr: incumbent_can_lead == 0 or incumbent_coordinator_available == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The candidates of {{ $labels.instance }} cannot lead.'
          elections: &elections >-
            {{ $replica := printf "cluster=%q, namespace=%q, job=%q, instance=%q"
            $labels.cluster $labels.namespace $labels.job $labels.instance -}}
            {{ range query (printf "topk(8, count by (election) (last_over_time(incumbent_leading{%s}[1d])))" $replica)
            | sortByLabel "election" }}[{{ .Labels.election }}]{{ end }}
          description: >-
            Read the cause in the process's log. See docs/operations/troubleshooting.md#no-leader.
      - alert: IncumbentReplicaDown
        expr: >-
          up == 0 and on (cluster, namespace, job, instance)
          (last_over_time(incumbent_can_lead[1d]) or last_over_time(incumbent_coordinator_available[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Replica {{ $labels.instance }} cannot be scraped, so its problems raise no alert.'
          elections: *elections
          description: >-
            Start the process, or repair its scrape target. Remove the target of a retired replica.
      - alert: IncumbentWorkProblem
        expr: incumbent_work_problem > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.name }} at {{ $labels.instance }} has the problem "{{ $labels.problem }}".
            Its health names the cause.
          description: >-
            Read the cause in the replica's health details. See docs/operations/monitoring.md#problems-of-a-replica.
      # A hand-over between two scrapes briefly shows two leaders.
      - alert: IncumbentTwoLeaders
        expr: sum by (cluster, namespace, job, election) (incumbent_leading) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Election {{ $labels.election }} has two leaders. Check that all replicas use one coordinator.'
          description: >-
            Compare the replicas' coordinator URIs. Then see docs/operations/troubleshooting.md#rejected-writes.
      - alert: IncumbentStaleWrites
        expr: increase(incumbent_stale_writes_refused_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: 'A write of a former leader{{ with $labels.election }} of {{ . }}{{ end }} was rejected at {{ $labels.instance }}.'
          description: >-
            Look for a long pause of the former leader, and check that all replicas use one coordinator. See
            docs/operations/troubleshooting.md#rejected-writes.
      # Also reports a body that is still running after its lock was revoked, which the exporter cannot see.
      # If long holds are normal for a lock, as with a nightly report, silence this alert by its label name.
      - alert: IncumbentLockBodySlow
        expr: incumbent_lock_held_longest_seconds > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'A call at {{ $labels.instance }} has run under lock {{ $labels.name }} for over a minute.'
          description: >-
            Take a thread dump of the holder, which `incumbent show GROUP` names. If it is stuck, use `incumbent
            revoke`.
      # A counter appears at the lock's first call, and increase() would miss its first value.
      # If timeouts are normal for a lock, as with a wait of zero, silence this alert by its label name.
      - alert: IncumbentLockTimeouts
        expr: >-
          sum without (instance, pod) (
            (incumbent_lock_timeouts_total unless incumbent_lock_timeouts_total offset 5m
              and on (cluster, namespace, job, instance) up offset 5m == 1)
            or increase(incumbent_lock_timeouts_total[5m])) >= 5
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Calls of lock {{ $labels.name }} are timing out, so their work does not run.'
          description: >-
            Run `incumbent show GROUP` to find a long hold. Without one, the message of the LockTimeoutException gives
            the likely cause.
