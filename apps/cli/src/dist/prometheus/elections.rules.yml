# Alert rules for the metrics of `incumbent exporter`. See docs/operations/monitoring.md.
# The labels cluster, namespace and job tell installations apart.
groups:
  - name: incumbent-elections
    rules:
      # What the exporter cannot read keeps its last known problems, so that an outage resolves no alert.
      - record: last:incumbent_election_problem
        expr: >-
          incumbent_election_problem
          or (last:incumbent_election_problem
            and on (cluster, namespace, job, instance) incumbent_exporter_coordinator_up == 0)
          or (last:incumbent_election_problem{election=~"job/.*", problem=~"overdue|unreadable|failed|retrying|slow"}
            and on (cluster, namespace, job, instance) incumbent_exporter_job_table_up == 0)
      - alert: IncumbentJobOverdue
        expr: last:incumbent_election_problem{problem="overdue"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Job {{ $labels.election }} was due and has not succeeded.'
          error: &error >-
            {{ $errors := printf "incumbent_election_error{cluster=%q, namespace=%q, job=%q, instance=%q"
            $labels.cluster $labels.namespace $labels.job $labels.instance -}}
            {{ with query (printf "%s, election=%q} or %s, group=%q, group!=''}"
            $errors $labels.election $errors $labels.group) }}{{ . | first | label "cause" }}{{ end }}
      - alert: IncumbentJobUnreadable
        expr: last:incumbent_election_problem{problem="unreadable"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The exporter cannot read the schedule of job {{ $labels.election }}, and would miss an overdue run.'
      - alert: IncumbentJobFailed
        expr: last:incumbent_election_problem{problem="failed"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The latest run of job {{ $labels.election }} did not succeed.'
          error: *error
          description: >-
            {{ $job := printf "'%s'" (reReplaceAll "'" "'\\''" $labels.election) -}}
            For a job in the job table, find the instant with `incumbent jobs history {{ $job }}`,
            and repeat it with `incumbent jobs run {{ $job }} --for INSTANT`.
      - alert: IncumbentJobRetrying
        expr: last:incumbent_election_problem{problem="retrying"}
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'A run of job {{ $labels.election }} has failed, and its retries have not succeeded yet.'
          error: *error
      - alert: IncumbentJobSlow
        expr: last:incumbent_election_problem{problem="slow"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'An attempt of job {{ $labels.election }} has run far longer than its recent successes.'
      - alert: IncumbentLockLongHold
        expr: last:incumbent_election_problem{problem="long-hold"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Lock {{ or $labels.group $labels.election }} may be stuck. `incumbent show` names its holder.'
      # Failing work moves between replicas. The range bridges the time until it fails on the next one.
      - alert: IncumbentWorkFailing
        expr: >-
          count without (election) (max_over_time(last:incumbent_election_problem{problem="failing", group!=""}[1m]))
          or max_over_time(last:incumbent_election_problem{problem="failing", group=""}[1m])
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'The work of {{ $labels.election }}{{ $labels.group }} is failing. The dashboard shows the error.'
          error: *error
      - alert: IncumbentElectionNoLeader
        expr: last:incumbent_election_problem{problem="no-leader"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Election {{ $labels.election }} has no leader.'
          error: *error
      - alert: IncumbentElectionNoStandby
        expr: last:incumbent_election_problem{problem="no-standby"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'No candidate can take over election {{ $labels.election }}.'
      # One alert per group. The offset leaves out shards that are only moving.
      - alert: IncumbentShardsUnowned
        expr: >-
          count without (election) (
            last:incumbent_election_problem{problem="no-owner"}
            and last:incumbent_election_problem{problem="no-owner"} offset 30s)
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} shards of group {{ $labels.group }} have no owner.'
          error: *error
      - alert: IncumbentElectionFlapping
        expr: >-
          count without (election) (last:incumbent_election_problem{problem="flapping", group!=""})
          or last:incumbent_election_problem{problem="flapping", group=""}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The leaders of {{ $labels.election }}{{ $labels.group }} keep failing.'
          error: *error
      - alert: IncumbentElectionBlocked
        expr: >-
          count without (election) (last:incumbent_election_problem{problem="blocked", group!=""})
          or last:incumbent_election_problem{problem="blocked", group=""}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'A lock delay, a failed promotion or a restore blocks {{ $labels.election }}{{ $labels.group }}.'
          error: *error
      - alert: IncumbentElectionPaused
        expr: last:incumbent_election_problem{problem="paused"}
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
          summary: 'The exporter at {{ $labels.instance }} cannot read the elections. Their alerts stay as they were.'
      - alert: IncumbentExporterMissing
        expr: >-
          group by (cluster, namespace, job) (last_over_time(incumbent_exporter_coordinator_up[1d]))
          unless group by (cluster, namespace, job) (incumbent_exporter_coordinator_up)
          or absent_over_time(incumbent_exporter_coordinator_up[1d])
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No Incumbent exporter is being scraped.
