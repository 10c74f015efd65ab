# Unit tests of the shipped alert rules, for `promtool test rules`. A check without exp_alerts expects none.
rule_files:
  - ../../../dist/prometheus/elections.rules.yml
  - ../../../dist/prometheus/candidates.rules.yml
  - ../../../dist/prometheus/nodes.rules.yml
  - standby.rules.yml
evaluation_interval: 30s
tests:
  - name: a failed job fires after a minute, and ends with the problem
    interval: 1m
    input_series:
      - series: 'incumbent_election_problem{election="backup",problem="failed"}'
        values: _x5 1x10 stale
    alert_rule_test:
      - eval_time: 5m
        alertname: IncumbentJobFailed
      - eval_time: 7m
        alertname: IncumbentJobFailed
        exp_alerts:
          - exp_labels: {election: backup, problem: failed, severity: warning}
            exp_annotations:
              summary: The latest run of job backup did not succeed.
              error: ''
              description: >-
                For a job in the job table, find the instant with `incumbent jobs history 'backup'`,
                and repeat it with `incumbent jobs run 'backup' --for INSTANT`.
      - eval_time: 17m
        alertname: IncumbentJobFailed
  - name: a run that keeps retrying fires, and one whose first retry succeeds does not
    interval: 30s
    input_series:
      - series: 'incumbent_election_problem{election="job/billing",problem="retrying"}'
        values: 1x10
      - series: 'incumbent_election_problem{election="job/mail",problem="retrying"}'
        values: _x3 1 1 stale
    alert_rule_test:
      - eval_time: 2m
        alertname: IncumbentJobRetrying
        exp_alerts:
          - exp_labels: {election: job/billing, problem: retrying, severity: warning}
            exp_annotations:
              summary: A run of job job/billing has failed, and its retries have not succeeded yet.
              error: ''
              description: >-
                Fix the error that `incumbent show` prints. Without an error, check that a replica has the job. See
                docs/operations/troubleshooting.md#my-job-did-not-run.
  - name: shards that move one after another are not unowned, and those that stay vacant are one alert
    interval: 30s
    input_series:
      - series: 'incumbent_election_problem{election="mail/shard/0",group="mail",problem="no-owner"}'
        values: 1 stale 1 stale 1 stale 1 1x10
      - series: 'incumbent_election_problem{election="mail/shard/1",group="mail",problem="no-owner"}'
        values: _ 1 stale 1 stale 1 stale 1x10
    alert_rule_test:
      - eval_time: 2m
        alertname: IncumbentShardsUnowned
      - eval_time: 6m
        alertname: IncumbentShardsUnowned
        exp_alerts:
          - exp_labels: {group: mail, problem: no-owner, severity: critical}
            exp_annotations:
              summary: 2 shards of group mail have no owner.
              error: ''
              description: >-
                Start a replica. If replicas are running, their logs give the cause. This is only the coordinator's
                view: a leader that survives outages may be cut off and still work.
  - name: work that fails across hand-overs fires, and a single failure does not
    interval: 30s
    input_series:
      - series: 'incumbent_election_problem{election="outbox",problem="failing"}'
        values: 1 1 stale 1 1 1 stale 1 1 stale
      - series: 'incumbent_election_problem{election="mail",problem="failing"}'
        values: _ _ 1 stale
    alert_rule_test:
      - eval_time: 3m
        alertname: IncumbentWorkFailing
        exp_alerts:
          - exp_labels: {election: outbox, problem: failing, severity: warning}
            exp_annotations:
              summary: The work of outbox is failing. The dashboard shows the error.
              error: ''
              description: >-
                Fix the error. If there is none, look for crashes, pauses or too short a TTL. See
                docs/operations/troubleshooting.md#leases-keep-expiring.
      - eval_time: 6m
        alertname: IncumbentWorkFailing
  - name: the coordinator fails and then the exporter
    interval: 1m
    input_series:
      - series: 'incumbent_exporter_coordinator_up{instance="x:9481"}'
        values: 1x4 0x4 stale
    alert_rule_test:
      - eval_time: 4m
        alertname: IncumbentCoordinatorUnreachable
      - eval_time: 7m
        alertname: IncumbentCoordinatorUnreachable
        exp_alerts:
          - exp_labels: {instance: 'x:9481', severity: critical}
            exp_annotations:
              summary: 'The exporter at x:9481 cannot read the elections. Their alerts stay as they were.'
              description: >-
                Read the cause in the process's log. See docs/operations/troubleshooting.md#no-leader.
      - eval_time: 9m
        alertname: IncumbentExporterMissing
      - eval_time: 16m
        alertname: IncumbentExporterMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No Incumbent exporter is being scraped.
              description: &ExporterMissing >-
                Start the exporter, or repair its scrape target. If you have removed the installation, silence this
                alert for a day.
  - name: an alert names its error, quotes its job, and outlasts an outage of the coordinator
    interval: 1m
    input_series:
      - series: 'incumbent_election_problem{instance="x",election="o''clock $(id)",problem="failed"}'
        values: 1x4 stale
      - series: 'incumbent_election_error{instance="x",election="o''clock $(id)",cause="No space left"}'
        values: 1x20
      - series: 'incumbent_exporter_coordinator_up{instance="x"}'
        values: 1x4 0x9 1x5
    alert_rule_test:
      - eval_time: 14m
        alertname: IncumbentJobFailed
        exp_alerts:
          - exp_labels: {instance: x, election: o'clock $(id), problem: failed, severity: warning}
            exp_annotations:
              summary: The latest run of job o'clock $(id) did not succeed.
              error: No space left
              description: >-
                For a job in the job table, find the instant with `incumbent jobs history 'o'\''clock $(id)'`,
                and repeat it with `incumbent jobs run 'o'\''clock $(id)' --for INSTANT`.
      - eval_time: 16m
        alertname: IncumbentJobFailed
  - name: a replica names its work, and is missed when it cannot be scraped
    interval: 1m
    input_series:
      - {series: 'up{job="shop",instance="a"}', values: 1x4 0x60}
      - {series: 'up{job="other",instance="b"}', values: 0x60}
      - {series: 'incumbent_can_lead{job="shop",instance="a"}', values: 1x4 stale}
      - {series: 'incumbent_leading{job="shop",instance="a",election="outbox"}', values: 1x4 stale}
      - {series: 'incumbent_work_problem{instance="a",problem="slow",name="outbox"}', values: 1x4 stale}
    alert_rule_test:
      - eval_time: 3m
        alertname: IncumbentWorkProblem
        exp_alerts:
          - exp_labels: {instance: a, problem: slow, name: outbox, severity: warning}
            exp_annotations:
              summary: outbox at a has the problem "slow". Its health names the cause.
              description: >-
                Read the cause in the replica's health details. See docs/operations/monitoring.md#problems-of-a-replica.
      - eval_time: 50m
        alertname: IncumbentReplicaDown
        exp_alerts:
          - exp_labels: {job: shop, instance: a, severity: warning}
            exp_annotations:
              summary: Replica a cannot be scraped, so its problems raise no alert.
              elections: '[outbox]'
              description: >-
                Start the process, or repair its scrape target. Remove the target of a retired replica.
  - name: a stuck lock fires until its release, and one slow call does not
    interval: 30s
    input_series:
      - {series: 'incumbent_election_problem{election="orders/lock/*",group="orders",problem="long-hold"}', values: _x3 1x6 stale}
      - {series: 'incumbent_election_problem{election="report",problem="long-hold"}', values: _x5 1 1 stale}
      - {series: 'incumbent_lock_held_longest_seconds{instance="a",name="orders"}', values: 0+30x9 0x9}
      - {series: 'incumbent_lock_held_longest_seconds{instance="a",name="report"}', values: 0 0 0+30x4 0x9}
    alert_rule_test:
      - eval_time: 3m
        alertname: IncumbentLockLongHold
        exp_alerts:
          - exp_labels: {election: orders/lock/*, group: orders, problem: long-hold, severity: warning}
            exp_annotations:
              summary: Lock orders may be stuck. `incumbent show` names its holder.
              description: >-
                Take a thread dump of the holder, which `incumbent show GROUP` names. If it is stuck, use `incumbent
                revoke`.
      - eval_time: 3m
        alertname: IncumbentLockBodySlow
        exp_alerts:
          - exp_labels: {instance: a, name: orders, severity: warning}
            exp_annotations:
              summary: A call at a has run under lock orders for over a minute.
              description: >-
                Take a thread dump of the holder, which `incumbent show GROUP` names. If it is stuck, use `incumbent
                revoke`.
      - {eval_time: 6m, alertname: IncumbentLockLongHold}
      - {eval_time: 6m, alertname: IncumbentLockBodySlow}
  - name: timeouts add up over replicas and count from the first call, but rare and old ones do not fire
    interval: 1m
    input_series:
      - {series: 'up{instance="a"}', values: 1x30}
      - {series: 'up{instance="unreachable"}', values: 0x9 1x20}
      - {series: 'incumbent_lock_timeouts_total{instance="a",name="orders"}', values: 0x9 3x20}
      - {series: 'incumbent_lock_timeouts_total{instance="b",name="orders"}', values: 0x9 3x20}
      - {series: 'incumbent_lock_timeouts_total{instance="a",name="new"}', values: _x10 25x20}
      - {series: 'incumbent_lock_timeouts_total{instance="a",name="rare"}', values: 40x9 41x20}
      - {series: 'incumbent_lock_timeouts_total{instance="unreachable",name="old"}', values: _x10 25x20}
    alert_rule_test:
      - eval_time: 12m
        alertname: IncumbentLockTimeouts
        exp_alerts:
          - exp_labels: {name: orders, severity: warning}
            exp_annotations:
              summary: 'Calls of lock orders are timing out, so their work does not run.'
              description: &LockTimeouts >-
                Run `incumbent show GROUP` to find a long hold. Without one, the message of the LockTimeoutException
                gives the likely cause.
          - exp_labels: {name: new, severity: warning}
            exp_annotations:
              summary: 'Calls of lock new are timing out, so their work does not run.'
              description: *LockTimeouts
      - {eval_time: 17m, alertname: IncumbentLockTimeouts}
  - name: only the leaders of one installation are two leaders
    interval: 1m
    input_series:
      - {series: 'incumbent_leading{namespace="live",job="shop",instance="a",election="mail"}', values: 1x5}
      - {series: 'incumbent_leading{namespace="live",job="shop",instance="b",election="mail"}', values: 1x5}
      - {series: 'incumbent_leading{namespace="live",job="shop",instance="a",election="outbox"}', values: 1x5}
      - {series: 'incumbent_leading{namespace="test",job="shop",instance="a",election="outbox"}', values: 1x5}
      - {series: 'incumbent_leading{namespace="live",job="billing",instance="c",election="outbox"}', values: 1x5}
      - {series: 'incumbent_leading{cluster="eu",namespace="live",job="shop",instance="d",election="outbox"}', values: 1x5}
    alert_rule_test:
      - eval_time: 4m
        alertname: IncumbentTwoLeaders
        exp_alerts:
          - exp_labels: {namespace: live, job: shop, election: mail, severity: critical}
            exp_annotations:
              summary: Election mail has two leaders. Check that all replicas use one coordinator.
              description: >-
                Compare the replicas' coordinator URIs. Then see docs/operations/troubleshooting.md#rejected-writes.
  - name: a healthy installation hides no missing exporter or quorum of another
    interval: 1m
    input_series:
      - {series: 'incumbent_exporter_coordinator_up{namespace="live",instance="x"}', values: 1 1 stale}
      - {series: 'incumbent_exporter_coordinator_up{namespace="test",instance="x"}', values: 1 1 stale}
      - {series: 'incumbent_exporter_coordinator_up{namespace="test",instance="restarted"}', values: _ _ 1x10}
      - {series: 'incumbent_node_leading{namespace="live",instance="a"}', values: 0x12}
      - {series: 'incumbent_node_leading{namespace="down",instance="a"}', values: 1 1 stale}
      - {series: 'incumbent_node_leading{namespace="test",instance="a"}', values: 1x12}
      - {series: 'incumbent_node_leading{namespace="test",instance="b"}', values: 0x12}
    alert_rule_test:
      - eval_time: 10m
        alertname: IncumbentExporterMissing
        exp_alerts:
          - exp_labels: {namespace: live, severity: critical}
            exp_annotations:
              summary: No Incumbent exporter is being scraped.
              description: *ExporterMissing
      - eval_time: 10m
        alertname: IncumbentNoQuorum
        exp_alerts:
          - exp_labels: {namespace: live, severity: critical}
            exp_annotations:
              summary: 'The cluster has no Raft leader, so no lease can be renewed.'
              description: &NoQuorum >-
                Start the missing nodes that `incumbent status` names. If they are lost, see docs/operations/backup.md.
                If you have removed the cluster, silence this alert for a day.
          - exp_labels: {namespace: down, severity: critical}
            exp_annotations:
              summary: 'The cluster has no Raft leader, so no lease can be renewed.'
              description: *NoQuorum
  - name: an exporter or a node that was never scraped is missing
    alert_rule_test:
      - eval_time: 6m
        alertname: IncumbentExporterMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No Incumbent exporter is being scraped.
              description: *ExporterMissing
      - eval_time: 6m
        alertname: IncumbentNoQuorum
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: 'The cluster has no Raft leader, so no lease can be renewed.'
              description: *NoQuorum
  - name: an alert takes its error, elections and outage only from its own installation
    interval: 1m
    input_series:
      - {series: 'incumbent_election_problem{namespace="live",instance="x",election="outbox",problem="no-leader"}', values: 1x4 stale}
      - {series: 'incumbent_election_error{namespace="test",instance="x",election="outbox",cause="a test"}', values: 1x9}
      - {series: 'incumbent_exporter_coordinator_up{namespace="test",instance="x"}', values: 0x9}
      - {series: 'incumbent_can_lead{namespace="live",instance="a"}', values: 0x9}
      - {series: 'incumbent_leading{namespace="live",instance="a",election="outbox"}', values: 0x9}
      - {series: 'incumbent_leading{namespace="test",instance="a",election="trial"}', values: 0x9}
      - {series: 'up{namespace="other",instance="a"}', values: 0x9}
    alert_rule_test:
      - eval_time: 3m
        alertname: IncumbentElectionNoLeader
        exp_alerts:
          - exp_labels: {namespace: live, instance: x, election: outbox, problem: no-leader, severity: critical}
            exp_annotations:
              summary: Election outbox has no leader.
              error: ''
              description: >-
                Start a replica. If replicas are running, their logs give the cause. This is only the coordinator's
                view: a leader that survives outages may be cut off and still work.
      - {eval_time: 8m, alertname: IncumbentElectionNoLeader}
      - {eval_time: 8m, alertname: IncumbentReplicaDown}
      - eval_time: 8m
        alertname: IncumbentCannotLead
        exp_alerts:
          - exp_labels: {namespace: live, instance: a, severity: warning}
            exp_annotations:
              summary: The candidates of a cannot lead.
              elections: '[outbox]'
              description: >-
                Read the cause in the process's log. See docs/operations/troubleshooting.md#no-leader.
  - name: the manual's rule finds a killed standby
    interval: 1m
    input_series:
      - {series: 'incumbent_leading{namespace="live",instance="a",election="outbox"}', values: 1x30}
      - {series: 'incumbent_leading{namespace="live",instance="b",election="outbox"}', values: 0x14 stale}
      - {series: 'incumbent_leading{namespace="test",instance="c",election="outbox"}', values: 1x30}
      - {series: 'incumbent_leading{namespace="test",instance="d",election="outbox"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 24m, alertname: OutboxNoStandby}
      - eval_time: 26m
        alertname: OutboxNoStandby
        exp_alerts:
          - exp_labels: {namespace: live, election: outbox, severity: warning}
  - name: a queue alerts for rows that no replica runs, also while it cannot be read, but not for a pause
    interval: 1m
    input_series:
      - {series: 'incumbent_queue_problem{name="orphan",problem="overdue"}', values: 1x5 stale}
      - {series: 'incumbent_queue_problem{name="orphan",problem="failed"}', values: 1x5 stale}
      - {series: 'incumbent_queue_due{name="orphan"}', values: 1x5 stale}
      - {series: 'incumbent_queue_problem{name="fast",problem="overdue"}', values: 1x5 stale}
      - {series: 'incumbent_queue_due{name="fast"}', values: 900-10x20}
      - {series: 'incumbent_queue_problem{name="held",problem="paused"}', values: 1x20}
      - {series: 'incumbent_queue_due{name="held"}', values: 1+100x20}
      - {series: 'incumbent_exporter_queue_table_up{instance=""}', values: 1x5 0x5 1x9}
    alert_rule_test:
      - {eval_time: 1m, alertname: IncumbentQueueOverdue}
      - eval_time: 10m
        alertname: IncumbentQueueOverdue
        exp_alerts:
          - exp_labels: {name: orphan, problem: overdue, severity: critical}
            exp_annotations:
              summary: No replica is running the rows of queued job orphan.
              description: Start a replica that handles this name. If one is running, its log gives the cause.
      - eval_time: 10m
        alertname: IncumbentQueueFailed
        exp_alerts:
          - exp_labels: {name: orphan, problem: failed, severity: warning}
            exp_annotations:
              summary: Queued job orphan has failed rows.
              description: >-
                List them with `incumbent jobs history orphan`. Fix the cause, and retry them with
                `incumbent jobs run orphan --failed`.
      - {eval_time: 15m, alertname: IncumbentQueueOverdue}
      - {eval_time: 15m, alertname: IncumbentQueueBacklog}
  - name: a growing backlog fires, and a draining burst does not, even above the count's limit
    interval: 1m
    input_series:
      - {series: 'incumbent_queue_problem{name="growing",problem="backlog"}', values: _x5 1x65}
      - {series: 'incumbent_queue_due{name="growing"}', values: 250+250x39 10000x30}
      - {series: 'incumbent_queue_oldest_due_seconds{name="growing"}', values: 0+55x70}
      - {series: 'incumbent_queue_problem{name="burst",problem="backlog"}', values: _x5 1x65}
      - {series: 'incumbent_queue_due{name="burst"}', values: 10000x30 9800-200x39}
      - {series: 'incumbent_queue_oldest_due_seconds{name="burst"}', values: 0+60x70}
    alert_rule_test:
      - {eval_time: 14m, alertname: IncumbentQueueBacklog}
      - eval_time: 20m
        alertname: IncumbentQueueBacklog
        exp_alerts: &growing
          - exp_labels: {name: growing, problem: backlog, severity: warning}
            exp_annotations:
              summary: The rows of queued job growing wait for long, and their number is not falling.
              description: >-
                Look for slow attempts in the replicas' health details. Without any, add replicas, or raise
                max-concurrent-runs.
      - {eval_time: 50m, alertname: IncumbentQueueBacklog, exp_alerts: *growing}
      - {eval_time: 70m, alertname: IncumbentQueueBacklog, exp_alerts: *growing}
