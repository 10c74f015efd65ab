# Unit tests of the shipped alert rules, for `promtool test rules`. A check without exp_alerts expects none.
rule_files:
  - ../../../dist/prometheus/elections.rules.yml
evaluation_interval: 1m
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
              description: >-
                For a job in the job table, find the instant with `incumbent jobs history backup`,
                and repeat it with `incumbent jobs run backup --for INSTANT`.
      - eval_time: 17m
        alertname: IncumbentJobFailed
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
            exp_annotations: {summary: 2 shards of group mail have no owner.}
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
            exp_annotations: {summary: The work of outbox is failing. The dashboard shows the error.}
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
            exp_annotations: {summary: 'The exporter at x:9481 cannot read the elections.'}
      - eval_time: 9m
        alertname: IncumbentExporterMissing
      - eval_time: 16m
        alertname: IncumbentExporterMissing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No Incumbent exporter is being scraped.}
