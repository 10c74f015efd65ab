# Alert rules for the metrics of `incumbent exporter`. See docs/operations/monitoring.md.
# The labels cluster, namespace and job tell installations apart.
# Several alerts with the same error annotation have one cause, such as a read-only server or a full disk.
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
          description: >-
            Fix the error that `incumbent show` prints. Without an error, check that a replica has the job. See
            docs/operations/troubleshooting.md#my-job-did-not-run.
      - alert: IncumbentJobUnreadable
        expr: last:incumbent_election_problem{problem="unreadable"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The exporter cannot read the schedule of job {{ $labels.election }}, and would miss an overdue run.'
          description: >-
            Update the exporter's JDK and Incumbent to match the replicas. It does not know the job's time zone or cron
            syntax.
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
          description: >-
            Fix the error that `incumbent show` prints. Without an error, check that a replica has the job. See
            docs/operations/troubleshooting.md#my-job-did-not-run.
      - alert: IncumbentJobSlow
        expr: last:incumbent_election_problem{problem="slow"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'An attempt of job {{ $labels.election }} has run far longer than its recent successes.'
          description: >-
            Compare the attempt with `incumbent jobs history`. If it is stuck, end it with `incumbent jobs cancel`.
      - record: last:incumbent_queue_problem
        expr: >-
          incumbent_queue_problem
          or (last:incumbent_queue_problem
            and on (cluster, namespace, job, instance) incumbent_exporter_queue_table_up == 0)
      - alert: IncumbentQueueOverdue
        expr: >-
          last:incumbent_queue_problem{problem="overdue"}
          unless ignoring (problem) incumbent_queue_due < incumbent_queue_due offset 1m
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'No replica is running the rows of queued job {{ $labels.name }}.'
          description: >-
            Start a replica that handles this name. If one is running, its log gives the cause.
      # A backlog that shrinks is healthy. The count stops at 10,000, so one that gets there before it fires
      # shows no trend, and has an hour to fall below that.
      - alert: IncumbentQueueBacklog
        expr: >-
          last:incumbent_queue_problem{problem="backlog"}
          unless ignoring (problem) incumbent_queue_due < incumbent_queue_due offset 5m
          unless ignoring (problem) (incumbent_queue_due >= 10000 and incumbent_queue_oldest_due_seconds < 3600
            unless on (cluster, namespace, job, instance, name)
              ALERTS{alertname="IncumbentQueueBacklog", alertstate="firing"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The rows of queued job {{ $labels.name }} wait for long, and their number is not falling.'
          description: >-
            Look for slow attempts in the replicas' health details. Without any, add replicas, or raise
            max-concurrent-runs.
      - alert: IncumbentQueueFailed
        expr: last:incumbent_queue_problem{problem="failed"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Queued job {{ $labels.name }} has failed rows.'
          description: >-
            List them with `incumbent jobs history {{ $labels.name }}`. Fix the cause, and retry them with
            `incumbent jobs run {{ $labels.name }} --failed`.
      # If long holds are normal for a lock, as with a nightly report, silence this alert by its label election.
      - alert: IncumbentLockLongHold
        expr: last:incumbent_election_problem{problem="long-hold"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Lock {{ or $labels.group $labels.election }} may be stuck. `incumbent show` names its holder.'
          description: >-
            Take a thread dump of the holder, which `incumbent show GROUP` names. If it is stuck, use `incumbent
            revoke`.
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
          description: >-
            Fix the error. If there is none, look for crashes, pauses or too short a TTL. See
            docs/operations/troubleshooting.md#leases-keep-expiring.
      - alert: IncumbentElectionNoLeader
        expr: last:incumbent_election_problem{problem="no-leader"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Election {{ $labels.election }} has no leader.'
          error: *error
          description: >-
            Start a replica. If replicas are running, their logs give the cause. This is only the coordinator's view: a
            leader that survives outages may be cut off and still work.
      - alert: IncumbentElectionNoStandby
        expr: last:incumbent_election_problem{problem="no-standby"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'No candidate can take over election {{ $labels.election }}.'
          description: >-
            Start another replica. If one is running, its log gives the cause.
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
          description: >-
            Start a replica. If replicas are running, their logs give the cause. This is only the coordinator's view: a
            leader that survives outages may be cut off and still work.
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
          description: >-
            Fix the error. If there is none, look for crashes, pauses or too short a TTL. See
            docs/operations/troubleshooting.md#leases-keep-expiring.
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
          description: >-
            Run `incumbent show`, which names the obstacle. Repair the fence, or wait for the delay to end.
      - alert: IncumbentElectionPaused
        expr: last:incumbent_election_problem{problem="paused"}
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.election }} is still paused.'
          description: >-
            Run `incumbent resume` or `incumbent jobs resume`, unless the pause is still intended.
      # While one of the following fires, some of the rules above cannot.
      - alert: IncumbentElectionUnreadable
        expr: group without (cause) (incumbent_election_unreadable)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The exporter cannot read the entry {{ $labels.election }}, and would miss its problems.'
          description: >-
            Run `incumbent list`, which prints the cause.
      - alert: IncumbentJobTableUnreadable
        expr: >-
          (incumbent_exporter_job_table_up == 0 or incumbent_exporter_queue_table_up == 0)
          and incumbent_exporter_coordinator_up == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter at {{ $labels.instance }} cannot read the job table. Check its --url.'
          description: >-
            Read the cause in the exporter's log.
      - alert: IncumbentCoordinatorUnreachable
        expr: incumbent_exporter_coordinator_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The exporter at {{ $labels.instance }} cannot read the elections. Their alerts stay as they were.'
          description: >-
            Read the cause in the process's log. See docs/operations/troubleshooting.md#no-leader.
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
          description: >-
            Start the exporter, or repair its scrape target. If you have removed the installation, silence this alert
            for a day.
