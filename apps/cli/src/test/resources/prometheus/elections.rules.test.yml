# Unit tests of the shipped alert rules, for `promtool test rules`. A check without exp_alerts expects none.
rule_files:
  - ../../../dist/prometheus/elections.rules.yml
evaluation_interval: 1m
tests:
  - name: a scheduled job fails, becomes overdue and recovers
    interval: 1m
    input_series:
      - series: 'incumbent_election_scheduled{election="backup"}'
        values: 1x30
      - series: 'incumbent_election_has_leader{election="backup"}'
        values: 0x30
      - series: 'incumbent_election_standbys{election="backup"}'
        values: 0x30
      - series: 'incumbent_job_failed{election="backup"}'
        values: 0x4 1x14 0x10
      - series: 'incumbent_job_overdue{election="backup"}'
        values: 0x9 1x9 0x10
    alert_rule_test:
      - eval_time: 4m
        alertname: IncumbentJobFailed
      - eval_time: 7m
        alertname: IncumbentJobFailed
        exp_alerts:
          - exp_labels: {election: backup, severity: warning}
            exp_annotations: {summary: The latest run of job backup did not succeed.}
      - eval_time: 7m
        alertname: IncumbentJobOverdue
      - eval_time: 12m
        alertname: IncumbentJobOverdue
        exp_alerts:
          - exp_labels: {election: backup, severity: critical}
            exp_annotations: {summary: Job backup was due and has not succeeded.}
      - eval_time: 15m
        alertname: IncumbentElectionNoLeader
      - eval_time: 21m
        alertname: IncumbentJobOverdue
      - eval_time: 21m
        alertname: IncumbentJobFailed
  - name: a long run of a job needs no standby
    interval: 1m
    input_series:
      - series: 'incumbent_election_scheduled{election="backup"}'
        values: 1x30
      - series: 'incumbent_election_has_leader{election="backup"}'
        values: 1x30
      - series: 'incumbent_election_standbys{election="backup"}'
        values: 0x30
    alert_rule_test:
      - eval_time: 20m
        alertname: IncumbentElectionNoStandby
  - name: a service loses its standby and then its leader
    interval: 1m
    input_series:
      - series: 'incumbent_election_scheduled{election="orders"}'
        values: 0x30
      - series: 'incumbent_election_has_leader{election="orders"}'
        values: 1x19 0x10
      - series: 'incumbent_election_standbys{election="orders"}'
        values: 1x4 0x25
      - series: 'incumbent_job_failed{election="orders"}'
        values: 1x30
    alert_rule_test:
      - eval_time: 10m
        alertname: IncumbentElectionNoStandby
      - eval_time: 16m
        alertname: IncumbentElectionNoStandby
        exp_alerts:
          - exp_labels: {election: orders, severity: warning}
            exp_annotations: {summary: No candidate can take over election orders.}
      - eval_time: 16m
        alertname: IncumbentJobFailed
      - eval_time: 20m
        alertname: IncumbentElectionNoLeader
      - eval_time: 22m
        alertname: IncumbentElectionNoLeader
        exp_alerts:
          - exp_labels: {election: orders, severity: critical}
            exp_annotations: {summary: Election orders has no leader.}
      - eval_time: 22m
        alertname: IncumbentElectionNoStandby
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
            exp_annotations: {summary: 'The exporter at x:9481 cannot read the elections.'}
      - eval_time: 9m
        alertname: IncumbentExporterMissing
      - eval_time: 16m
        alertname: IncumbentExporterMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No Incumbent exporter is being scraped.}
