# The limits and labels of the alerts, on invented samples. MonitoringFilesTest runs this file with "promtool test rules".
# UnseenAlertsTest of highlander-cli fires each alert with the samples of real nodes.
rule_files:
  - ../../../../docs/monitoring/prometheus-alerts.yaml
evaluation_interval: 30s
tests:
  - name: Nothing fires while one of two nodes runs it
    interval: 30s
    input_series:
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x40
      - series: highlander_state{job="a", instance="y", key="k", state="running"}
        values: 0x40
      - series: highlander_state{job="a", instance="x", key="k", state="stuck"}
        values: 0x40
      - series: highlander_ready{job="a", instance="x"}
        values: 1x40
      - series: highlander_lease_used_max{job="a", instance="x"}
        values: 0.21x40
      - series: highlander_conflicts_total{job="a", instance="x", key="k"}
        values: 0x40
      - series: highlander_transitions_total{job="a", instance="x", key="k", to="standby", reason="crash_loop"}
        values: 0x40
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 20m

  - name: Nobody runs, for longer than a takeover takes
    interval: 30s
    input_series:
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x4 0x40
      - series: highlander_state{job="a", instance="y", key="k", state="running"}
        values: 0x44
    promql_expr_test:
      - expr: count(ALERTS{alertname="HighlanderNobodyRuns", alertstate="firing"})
        eval_time: 4m
      - expr: ALERTS{alertname="HighlanderNobodyRuns", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: ALERTS{alertname="HighlanderNobodyRuns", alertstate="firing", job="a", key="k", severity="critical"}
            value: 1

  - name: The usual wait for the reservation of a dead node wakes nobody, but a longer one does
    interval: 30s
    input_series:
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x4 stale
      - series: highlander_state{job="a", instance="y", key="k", state="running"}
        values: 0x44
      - series: highlander_reservation{job="a", instance="y", key="shared", state="waits"}
        values: 0x5 1x39
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 7m
      - expr: count(ALERTS{alertname="HighlanderNobodyRuns", alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - value: 1

  - name: A failed reservation is a problem of its node, but one that an upgrade prevents is not
    interval: 30s
    input_series:
      - series: highlander_reservation{job="a", instance="x", key="k", state="failed"}
        values: 1x10
      - series: highlander_reservation{job="a", instance="y", key="l", state="prevented"}
        values: 1x10
    promql_expr_test:
      - expr: count by (instance, code) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{instance="x", code="RESERVATION_FAILING"}'
            value: 1

  - name: The only node of a key is down until its target is removed, and a key that it had dropped before stays quiet
    interval: 1m
    input_series:
      - series: up{job="a", instance="x"}
        values: 1x9 0x80 stale
      - series: up{job="a", instance="y"}
        values: 1x100
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x9 stale
      - series: highlander_state{job="a", instance="x", key="removed", state="running"}
        values: 1x3 stale
    promql_expr_test:
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 9m
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - labels: '{alertname="HighlanderNobodyReports", key="k"}'
            value: 1
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples:
          - labels: '{alertname="HighlanderNobodyReports", key="k"}'
            value: 1
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 91m

  - name: A key is removed while a former standby is down
    interval: 1m
    input_series:
      - series: up{job="a", instance="x"}
        values: 1x20
      - series: up{job="a", instance="y"}
        values: 1x3 0x20
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x9 stale
      - series: highlander_state{job="a", instance="y", key="k", state="running"}
        values: 0x3 stale
    promql_expr_test:
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 15m

  - name: A deploy replaces the pod with one that does not start, and then with one that lacks the key
    interval: 1m
    input_series:
      - series: up{job="a", instance="x"}
        values: 1x3 stale
      - series: up{job="a", instance="y"}
        values: _x5 0x5 1x10
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x3 stale
    promql_expr_test:
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="HighlanderNobodyReports", key="k"}'
            value: 1
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 11m
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 20m

  - name: A node judges its own long run, and the hour counts for a node that does not
    interval: 1m
    input_series:
      - series: highlander_job_unsuccessful_seconds{job="a", instance="x", key="new", name="n"}
        values: 9000x5
      - series: highlander_job_stalled{job="a", instance="x", key="new", name="n"}
        values: 0x5
      - series: highlander_job_unsuccessful_seconds{job="a", instance="x", key="old", name="n"}
        values: 9000x3 0
    promql_expr_test:
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="HighlanderJobNotSucceeded", key="old"}'
            value: 1
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 4m

  - name: A job whose run was cut short by a pause has an hour after the resume
    interval: 1m
    input_series:
      - series: highlander_paused{job="a", instance="x", key="k"}
        values: 1x4 0x70
      - series: highlander_job_stalled{job="a", instance="x", key="k", name="n"}
        values: 0x4 1x70
    promql_expr_test:
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 60m
      - expr: group by (alertname, key) (ALERTS{alertstate="firing"})
        eval_time: 66m
        exp_samples:
          - labels: '{alertname="HighlanderJobNotSucceeded", key="k"}'
            value: 1

  - name: Two run, but not of two applications with like keys, nor in two namespaces of Kubernetes
    interval: 30s
    input_series:
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x40
      - series: highlander_state{job="a", instance="y", key="k", state="running"}
        values: 1x40
      - series: highlander_state{job="b", instance="z", key="k", state="running"}
        values: 1x40
      - series: highlander_state{namespace="staging", job="b", instance="v", key="k", state="running"}
        values: 1x40
    promql_expr_test:
      - expr: ALERTS{alertname="HighlanderTwoRun", alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: ALERTS{alertname="HighlanderTwoRun", alertstate="firing", job="a", key="k", severity="critical"}
            value: 1

  - name: A pause silences its own key only
    interval: 30s
    input_series:
      - series: highlander_state{job="a", instance="x", key="paused", state="running"}
        values: 0x10
      - series: highlander_paused{job="a", instance="x", key="paused"}
        values: 1x10
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 0x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertname="HighlanderNobodyRuns", alertstate="firing", job="a", key="k", severity="critical"}
            value: 1

  - name: A problem is named by its code, unless a working setup may have it for good
    interval: 30s
    input_series:
      - series: highlander_ready{job="a", instance="x"}
        values: 1x10
      - series: highlander_problem{job="a", instance="x", code="WARNED"}
        values: 1x10
      - series: highlander_ready{job="a", instance="y"}
        values: 1x10
      - series: highlander_problem{job="a", instance="y", code="UNTESTED"}
        values: 1x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertname="HighlanderNodeProblem", alertstate="firing", job="a", instance="x", code="WARNED", severity="warning"}
            value: 1

  - name: Failures add up across nodes, and ends that are planned or rare are no crash loop
    interval: 1m
    input_series:
      - series: highlander_transitions_total{job="a", instance="x", key="k", to="standby", reason="failed"}
        values: _x20 2x5
      - series: highlander_transitions_total{job="a", instance="y", key="k", to="standby", reason="start_failed"}
        values: _x20 2x5
      - series: highlander_transitions_total{job="a", instance="x", key="ends every two minutes", to="standby", reason="completed"}
        values: 0+0.5x25
      - series: highlander_transitions_total{job="a", instance="x", key="is started for each job", to="closed", reason="completed"}
        values: 0+10x25
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 22m
        exp_samples:
          - labels: ALERTS{alertname="HighlanderCrashLoop", alertstate="firing", job="a", instance="x", key="k", severity="warning"}
            value: 1
          - labels: ALERTS{alertname="HighlanderCrashLoop", alertstate="firing", job="a", instance="y", key="k", severity="warning"}
            value: 1

  - name: A child that is stuck or hangs in its start wakes somebody, although its tree runs
    interval: 30s
    input_series:
      - series: highlander_trouble{job="a", instance="x", key="k", code="CHILD_STUCK"}
        values: 1x10
      - series: highlander_trouble{job="a", instance="x", key="other", code="NEVER_READY"}
        values: 1x10
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing", severity="critical"})
        eval_time: 2m
        exp_samples:
          - value: 2
