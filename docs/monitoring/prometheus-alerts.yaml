# Alerts on the metrics of highlander-micrometer. They count by job, because several applications may use the same key.
# Wake a person only for the severity "critical". Keep the rules in one group and in this order, because later ones read earlier ones.
groups:
  - name: highlander
    rules:
      # The transitions of the last 15 minutes. A new series counts in full, because increase() misses its first value.
      - record: highlander:transitions:increase15m
        expr: (highlander_transitions_total unless last_over_time(highlander_transitions_total[1h] offset 15m)
          or increase(highlander_transitions_total[15m])) > 0

      # When a node last wanted a key, or 0 once that is of no interest. Dead nodes have no metrics, so this rule reads its own result.
      # The hour bridges a restart of Prometheus. The first line that matches counts.
      - record: highlander:wanted:timestamp
        expr: |
          # The node has the key, and it is not paused.
          time() * group by (namespace, job, instance, key) (highlander_state{state="running"})
            unless on (namespace, job, key) highlander_paused == 1
          # The key is paused, or another node has it.
          or 0 * (last_over_time(highlander:wanted:timestamp[1h]) > 0) and on (namespace, job, key) highlander_state{state="running"}
          # The node is down, or its whole application is.
          or last_over_time(highlander:wanted:timestamp[1h]) > 0 and on (namespace, job, instance) up == 0
          or last_over_time(highlander:wanted:timestamp[1h]) > 0 unless on (namespace, job) up == 1
          # The application goes on without the key, so a reload or a deploy has removed it.
          or 0 * (last_over_time(highlander:wanted:timestamp[1h]) > 0)

      # The causes of HighlanderNodeProblem. A cluster of one node is ALONE and a rare database is UNTESTED for good, and both work.
      - record: highlander:node_problem
        expr: highlander_problem{code!~"ALONE|UNTESTED"} == 1 and ignoring (code) highlander_ready == 1
      - record: highlander:node_problem
        labels: {code: NOT_READY}
        expr: highlander_ready == 0
      - record: highlander:node_problem
        labels: {code: LEASE_NEARLY_USED_UP}
        expr: highlander_lease_used_max > 0.45
      - record: highlander:node_problem
        labels: {code: CONFLICT}
        expr: increase(highlander_conflicts_total[15m]) > 0
          or highlander_conflicts_total > 0 unless last_over_time(highlander_conflicts_total[1h] offset 15m)
      - record: highlander:node_problem
        labels: {code: RESERVATION_FAILING}
        expr: max without (key, state) (highlander_reservation{state=~"unknown|failed"}) == 1
      - record: highlander:node_problem
        labels: {code: FILE_REFUSED}
        expr: highlander_agent_file_errors > 0
      - record: highlander:node_problem
        labels: {code: JOB_UNFIT}
        expr: highlander_agent_unfit_jobs > 0
      - record: highlander:node_problem
        labels: {code: OUTPUT_FAILING}
        expr: highlander_agent_output_failing == 1
      - record: highlander:node_problem
        labels: {code: NOTICES_FAILING}
        expr: highlander_agent_notices_failing == 1
      - record: highlander:node_problem
        labels: {code: PINGS_FAILING}
        expr: increase(highlander_agent_failed_pings_total[1h]) > 0

      # After a crash during a run, the successor waits for up to four minutes for the reservation.
      # That excuses the other keys of its application too, because the jobs of a same-machine wait for their shared key.
      - alert: HighlanderNobodyRuns
        expr: sum by (namespace, job, key) (highlander_state{state="running"}) == 0
          unless on (namespace, job, key) (max_over_time(highlander_state{state="running"}[4m]) == 1 and on (namespace, job)
            (highlander_reservation{state="waits"} == 1 unless on (namespace, job, key) highlander_state{state="running"} == 1))
          unless on (namespace, job, key) highlander_paused == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No node runs {{ $labels.key }} of {{ $labels.job }}."
          description: "No copy is running. This has lasted longer than a takeover with the default lease, and the key is not paused. Check that the lock service can be reached and that not all nodes are drained, then read the log of each node."
      - alert: HighlanderNobodyReports
        expr: max by (namespace, job, key) (highlander:wanted:timestamp) > 0
          unless on (namespace, job, key) highlander_state{state="running"}
          and on (namespace, job) up == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "All nodes of {{ $labels.job }} that wanted {{ $labels.key }} are down."
          description: "Start a node. If you have retired these nodes, remove them from the targets of Prometheus. Before a planned stop of all nodes, pause the key."
      - alert: HighlanderTwoRun
        expr: sum by (namespace, job, key) (highlander_state{state="running"}) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} nodes run {{ $labels.key }} of {{ $labels.job }}."
          description: "Several nodes hold the key. In a peer cluster without a quorum, the network may be split. Otherwise look for nodes with different namespaces, databases or lock services."
      - alert: HighlanderStuck
        expr: highlander_state{state="stuck"} == 1 or highlander_trouble{code="CHILD_STUCK"} == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "The singleton {{ $labels.key }} on {{ $labels.instance }}, or a child in its tree, ignores its stop."
          description: "Its key is kept until it ends, so no other node runs it. For Java code, its log says why. Unless the stop is only slow, take a thread dump and restart that process. A command is stuck in the kernel: check its disks and mounts."
      # Add the code STOPPED if your application never stops a listener or bean on purpose.
      - alert: HighlanderWorkStopped
        expr: highlander_trouble{code=~"STOPPED_BY_ERROR|NEVER_READY"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "An error has stopped {{ $labels.key }} on {{ $labels.instance }}, or a child in its tree does not get ready."
          description: "That node keeps the key, so no other node runs it. Read its log, and fix the cause. Then 'highlander step-down {{ $labels.key }}' starts it again."
      - alert: HighlanderWorkKeepsFailing
        expr: highlander_trouble{code=~"WORK_KEEPS_FAILING|WORK_HANGS"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The poller or listener {{ $labels.key }} keeps failing or hangs on {{ $labels.instance }}."
          description: "That node keeps the key, and its log has the exception. If only that machine has the fault, 'highlander step-down {{ $labels.key }}' moves the work. If the work hangs, it is in a long transaction, or its connection is dead and you must restart that process."
      - alert: HighlanderWorkBlocked
        expr: highlander_trouble{code="WORK_BLOCKED"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A transaction from before a takeover may block {{ $labels.key }} on {{ $labels.instance }}."
          description: "'highlander status' and the log of that node name the database session. End it if it belongs to the earlier holder. A restart or a step-down does not help."
      # min() takes the node that knows the most. The second line is for nodes that do not report highlander_job_stalled.
      # A pause may cut a run short, so a job has a new hour after its resume.
      - alert: HighlanderJobNotSucceeded
        expr: (min by (namespace, job, key, name) (highlander_job_stalled)
          or min by (namespace, job, key, name) (highlander_job_unsuccessful_seconds) > bool 3600) == 1
          unless on (namespace, job, key) max_over_time(highlander_paused[1h]) == 1
        labels:
          severity: critical
        annotations:
          summary: "The job {{ $labels.name }} of {{ $labels.job }} has not succeeded in time."
          description: "A run hangs, or no run has succeeded for over an hour. 'highlander history --key {{ $labels.key }}' shows which. 'highlander stop {{ $labels.key }} --job {{ $labels.name }}' ends a run, and 'highlander start {{ $labels.key }} --job {{ $labels.name }}' runs the job now. If a run rightly takes this long, give the job a time limit."

      - alert: HighlanderJobOverdue
        expr: min by (namespace, job, key, name) (highlander_job_overdue) == 1
          unless on (namespace, job, key) highlander_paused == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A tick of the job {{ $labels.name }} of {{ $labels.job }} is overdue."
          description: "An earlier run has not ended, or no node runs the job. The log of each node says which. Give a job that can hang a time limit."

      - alert: HighlanderListedJobsFailing
        expr: min by (namespace, job, key, name) (highlander_job_listed_failing) > 0
          unless on (namespace, job, key) highlander_paused == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Jobs in the list of {{ $labels.key }} of {{ $labels.job }} are failing."
          description: "'highlander status {{ $labels.key }}' names them. Correct their rows, run them again with 'highlander start {{ $labels.key }} --job NAME', or acknowledge their failures."
      # Ends count across all nodes, because another node may take over after each. The alert names each node that had one.
      - alert: HighlanderCrashLoop
        expr: sum without (to, reason) (highlander:transitions:increase15m{reason=~"crash_loop|failed|start_failed|completed"})
          and on (namespace, job, key) (
            highlander:transitions:increase15m{reason="crash_loop"}
            or sum by (namespace, job, key) (highlander:transitions:increase15m{reason=~"failed|start_failed", to!="stopping"}) >= 4
            or sum by (namespace, job, key) (highlander:transitions:increase15m{reason="completed", to!="closed"}) >= 15)
          or highlander_trouble{code="CHILD_KEEPS_FAILING"} == 1
        labels:
          severity: warning
        annotations:
          summary: "The singleton {{ $labels.key }}, or a child in its tree, keeps ending on {{ $labels.instance }}."
          description: "The log of that node says how it ended. The alert ends within 15 minutes of the last end."
      - alert: HighlanderKeyGone
        expr: max by (namespace, job, key) (
            highlander:wanted:timestamp > time() - 86400 unless on (namespace, job) up
            or max_over_time(highlander:transitions:increase15m{to="closed", reason=~"crash_loop|failed|start_failed|no_progress"}[1d]))
          unless on (namespace, job, key) highlander_state{state="running"}
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "No node of {{ $labels.job }} wants {{ $labels.key }} any more."
          description: "The singleton has failed and is not restarted, or the whole application has left the targets of Prometheus. If it should run, start or restart a node. Otherwise the alert ends after a day."
      - alert: HighlanderNodeProblem
        expr: highlander:node_problem
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has the problem {{ $labels.code }}."
          description: "The log and the health of the node say what to do. NOT_READY means that it can't reach its lock service, or is refused. RESERVATION_FAILING means that it can't read or store a reservation. For FILE_REFUSED and JOB_UNFIT, run highlander agent --check. OUTPUT_FAILING means that an agent can't keep output, NOTICES_FAILING that mail-to or on-failure has failed, and PINGS_FAILING that a ping of the last hour was lost. For LEASE_NEARLY_USED_UP, look for long garbage collections, a busy machine or a slow database. After a CONFLICT, two nodes have held the key, so check the work of both. All other codes are those of the lock service."

      # last_over_time() bridges a failed scrape or a restart, which would otherwise begin the day again.
      - alert: HighlanderLongPauseOrDrain
        expr: max by (namespace, job, key) (last_over_time(highlander_paused[15m])) == 1
          or max without (key) (last_over_time(highlander_drained[15m])) == 1
        for: 1d
        labels:
          severity: info
        annotations:
          summary: "A key of {{ $labels.job }} has been paused for a day, or a node drained."
          description: "The label key or instance says which, and highlander status shows who asked for it, and the command that ends it."
