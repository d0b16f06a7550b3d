# Alerts on the metrics of highlander-micrometer. They count by job, because several applications may use the same key.
groups:
  - name: highlander
    rules:
      # The transitions of the last 15 minutes. A new series counts in full, because increase() misses its first value.
      - record: highlander:transitions:increase15m
        expr: (highlander_transitions_total unless last_over_time(highlander_transitions_total[1h] offset 15m)
          or increase(highlander_transitions_total[15m])) > 0
      - alert: HighlanderNobodyRuns
        expr: sum by (namespace, job, key) (highlander_state{state="running"}) == 0
          unless on (namespace, job, key) highlander_paused == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No node runs {{ $labels.key }} of {{ $labels.job }}."
          description: "This has lasted for two minutes, longer than a settle with the default lease. The key is not paused. Check that the lock service can be reached and that not all nodes are drained, then read the log of each node."
      - alert: HighlanderNobodyReports
        expr: max by (namespace, job, key) (max_over_time(highlander_state{state="running"}[1h])) unless max by (namespace, job, key) (highlander_state{state="running"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "All nodes of {{ $labels.job }} that wanted {{ $labels.key }} are gone."
          description: "Within the last hour there was one. Start a node. If you removed the singleton on purpose, silence this alert for an hour."
      - alert: HighlanderTwoRun
        expr: sum by (namespace, job, key) (highlander_state{state="running"}) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} nodes run {{ $labels.key }} of {{ $labels.job }}."
          description: "This has lasted for two minutes. In a peer cluster without a quorum, the network may be split. Otherwise look for nodes with different namespaces, databases or lock services."
      - alert: HighlanderStuck
        expr: highlander_state{state="stuck"} == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "The child of {{ $labels.key }} on {{ $labels.instance }} ignores its stop."
          description: "Its key is kept until it ends, so no other node runs it. For a Java child, take a thread dump, restart that process, and make the child end when it is interrupted. A command is stuck in the kernel: check its disks and mounts."
      # min() takes the node that knows the most. Raise the hour for a job that takes longer.
      - alert: HighlanderJobNotSucceeded
        expr: min by (namespace, job, key, name) (highlander_job_unsuccessful_seconds) > 3600
          unless on (namespace, job, key) highlander_paused == 1
        labels:
          severity: critical
        annotations:
          summary: "The job {{ $labels.name }} of {{ $labels.job }} has not succeeded in time."
          description: "It was due {{ $value | humanizeDuration }} ago, and no run has succeeded since. highlander history shows whether it failed, hangs or missed its tick. highlander start runs it now."
      - alert: HighlanderJobOverdue
        expr: min by (namespace, job, key, name) (highlander_job_overdue) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A tick of the job {{ $labels.name }} of {{ $labels.job }} is overdue."
          description: "An earlier run has not ended, or no node runs the job. The log of each node says which. Give a job that can hang a time limit."
      - alert: HighlanderLockServiceNotReady
        expr: highlander_ready == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} can't reach its lock service, or is refused by it."
          description: "It runs no singleton and takes none over. Its log and its health say what is wrong and what to do."
      # A cluster of one node is ALONE and a rare database is UNTESTED for good, and both work.
      - alert: HighlanderLockServiceProblem
        expr: highlander_problem{code!~"ALONE|UNTESTED"} == 1 and ignoring (code) highlander_ready == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The lock service of {{ $labels.instance }} has the problem {{ $labels.code }}."
          description: "The node is connected, and its singletons go on. Its log and its health say what is wrong and what to do."
      - alert: HighlanderLeaseNearlyUsedUp
        expr: highlander_lease_used_max > 0.45
        labels:
          severity: warning
        annotations:
          summary: "A check on {{ $labels.instance }} was confirmed after {{ $value | humanizePercentage }} of the lease."
          description: "At 60 % the child is stopped. Look for long garbage collections, a machine without spare CPU or a slow database, or set a longer lease on all nodes."
      # Ends count across all nodes, because another node may take over after each. The alert names each node that had one.
      - alert: HighlanderCrashLoop
        expr: sum without (to, reason) (highlander:transitions:increase15m{reason=~"crash_loop|failed|start_failed|completed"})
          and on (namespace, job, key) (
            highlander:transitions:increase15m{reason="crash_loop"}
            or sum by (namespace, job, key) (highlander:transitions:increase15m{reason=~"failed|start_failed", to!="stopping"}) >= 4
            or sum by (namespace, job, key) (highlander:transitions:increase15m{reason="completed", to!="closed"}) >= 15)
        labels:
          severity: warning
        annotations:
          summary: "The child of {{ $labels.key }} keeps ending on {{ $labels.instance }}."
          description: "The log of that node says how the child ended. The alert ends within 15 minutes of the last end."
      - alert: HighlanderConflict
        expr: increase(highlander_conflicts_total[15m]) > 0
          or highlander_conflicts_total > 0 unless last_over_time(highlander_conflicts_total[1h] offset 15m)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} lost {{ $labels.key }} in a conflict: two nodes held it."
          description: "This happens after a split of a peer cluster without a quorum. Check the work that both sides did meanwhile."
      - alert: HighlanderAgentFileRefused
        expr: highlander_agent_file_errors > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The agent on {{ $labels.instance }} has refused its job file."
          description: "Its old jobs go on, but it would not start again with this file. highlander agent --check prints the errors. Correct them, and reload."
      - alert: HighlanderAgentJobUnfit
        expr: highlander_agent_unfit_jobs > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The agent on {{ $labels.instance }} can't run {{ $value }} of its jobs."
          description: "If no other machine can, they run in an earlier version, or nowhere. highlander agent --check names the missing program, user, directory or file. Add it, or correct the job file and reload."
      - alert: HighlanderAgentOutputFailing
        expr: highlander_agent_output_failing == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The agent on {{ $labels.instance }} can't keep the output of its jobs."
          description: "The jobs go on, but highlander logs may show an older run. The log and the health of the agent say why."
      - alert: HighlanderAgentPingsFailing
        expr: increase(highlander_agent_failed_pings_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A ping of the agent on {{ $labels.instance }} has not reached its monitor."
          description: "The monitor may report a good run as missing, or miss a failure. The log of the agent names the job and the error."
      # max_over_time() bridges a failed scrape or a restart, which would otherwise begin the day again.
      - alert: HighlanderLongPause
        expr: max by (namespace, job, key) (max_over_time(highlander_paused[15m])) == 1
        for: 1d
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.key }} of {{ $labels.job }} has been paused for a day."
          description: "No node runs it. highlander status shows who paused it, and highlander resume ends the pause."
      - alert: HighlanderLongDrain
        expr: max without (key) (max_over_time(highlander_drained[15m])) == 1
        for: 1d
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} has been drained for a day."
          description: "It takes over no singleton. highlander status shows who drained it, and highlander undrain ends the drain."
