# Alert rules for the metrics of applications and of `incumbent run --http`. See docs/operations/monitoring.md.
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
      - alert: IncumbentWorkProblem
        expr: incumbent_problems > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Work at {{ $labels.instance }} has the problem "{{ $labels.problem }}". Its health names the cause.'
      # A hand-over between two scrapes briefly shows two leaders.
      - alert: IncumbentTwoLeaders
        expr: sum by (election) (incumbent_leading) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Election {{ $labels.election }} has two leaders. Check that all replicas use one coordinator.'
      - alert: IncumbentStaleWrites
        expr: increase(incumbent_stale_writes_refused_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: 'A write of a former leader was rejected at {{ $labels.instance }}.'
