# Alert rules for the metrics of `incumbent exporter`. See docs/operations/monitoring.md.
groups:
  - name: incumbent-elections
    rules:
      - alert: IncumbentJobOverdue
        expr: incumbent_election_problem{problem="overdue"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Job {{ $labels.election }} was due and has not succeeded.'
      - alert: IncumbentJobFailed
        expr: incumbent_election_problem{problem="failed"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The latest run of job {{ $labels.election }} did not succeed.'
          description: >-
            For a job in the job table, find the instant with `incumbent jobs history {{ $labels.election }}`,
            and repeat it with `incumbent jobs run {{ $labels.election }} --for INSTANT`.
      - alert: IncumbentJobSlow
        expr: incumbent_election_problem{problem="slow"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'An attempt of job {{ $labels.election }} has run far longer than its recent successes.'
      # Failing work moves between replicas. The range bridges the time until it fails on the next one.
      - alert: IncumbentWorkFailing
        expr: >-
          count without (election) (max_over_time(incumbent_election_problem{problem="failing", group!=""}[1m]))
          or max_over_time(incumbent_election_problem{problem="failing", group=""}[1m])
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'The work of {{ $labels.election }}{{ $labels.group }} is failing. The dashboard shows the error.'
      - alert: IncumbentElectionNoLeader
        expr: incumbent_election_problem{problem="no-leader"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Election {{ $labels.election }} has no leader.'
      - alert: IncumbentElectionNoStandby
        expr: incumbent_election_problem{problem="no-standby"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'No candidate can take over election {{ $labels.election }}.'
      # One alert per group. The offset leaves out shards that are only moving.
      - alert: IncumbentShardsUnowned
        expr: >-
          count without (election) (
            incumbent_election_problem{problem="no-owner"}
            and incumbent_election_problem{problem="no-owner"} offset 30s)
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} shards of group {{ $labels.group }} have no owner.'
      - alert: IncumbentElectionFlapping
        expr: >-
          count without (election) (incumbent_election_problem{problem="flapping", group!=""})
          or incumbent_election_problem{problem="flapping", group=""}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The leaders of {{ $labels.election }}{{ $labels.group }} keep failing.'
      - alert: IncumbentElectionBlocked
        expr: >-
          count without (election) (incumbent_election_problem{problem="blocked", group!=""})
          or incumbent_election_problem{problem="blocked", group=""}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'A lock delay, a failed promotion or a restore blocks {{ $labels.election }}{{ $labels.group }}.'
      - alert: IncumbentElectionPaused
        expr: incumbent_election_problem{problem="paused"}
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.election }} is still paused.'
      # While one of the following fires, some of the rules above cannot.
      - alert: IncumbentJobTableUnreadable
        expr: incumbent_exporter_job_table_up == 0 and incumbent_exporter_coordinator_up == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter at {{ $labels.instance }} cannot read the job table. Check its --url.'
      - alert: IncumbentCoordinatorUnreachable
        expr: incumbent_exporter_coordinator_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The exporter at {{ $labels.instance }} cannot read the elections.'
      - alert: IncumbentExporterMissing
        expr: absent(incumbent_exporter_coordinator_up)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No Incumbent exporter is being scraped.
