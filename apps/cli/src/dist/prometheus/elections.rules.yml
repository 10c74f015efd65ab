# Alert rules for the metrics of `incumbent exporter`. See docs/operations/monitoring.md.
groups:
  - name: incumbent-elections
    rules:
      - alert: IncumbentJobOverdue
        expr: incumbent_job_overdue == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Job {{ $labels.election }} was due and has not succeeded.'
      - alert: IncumbentJobFailed
        expr: incumbent_job_failed == 1 and incumbent_election_scheduled == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The latest run of job {{ $labels.election }} did not succeed.'
      - alert: IncumbentElectionNoLeader
        expr: incumbent_election_has_leader == 0 and incumbent_election_scheduled == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Election {{ $labels.election }} has no leader.'
      - alert: IncumbentElectionNoStandby
        expr: >-
          incumbent_election_standbys == 0
          and incumbent_election_has_leader == 1
          and incumbent_election_scheduled == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'No candidate can take over election {{ $labels.election }}.'
      # The rules above cannot fire while one of these two does.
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
