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

  - name: All nodes are gone, and are forgotten after an hour
    interval: 30s
    input_series:
      - series: highlander_state{job="a", instance="x", key="k", state="running"}
        values: 1x10 stale
      - series: highlander_state{job="a", instance="y", key="k", state="running"}
        values: 0x10 stale
      - series: highlander_state{job="a", instance="x", key="one node is left", state="running"}
        values: 1x10 stale
      - series: highlander_state{job="a", instance="y", key="one node is left", state="running"}
        values: 0x10 1x200
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 6m
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: ALERTS{alertname="HighlanderNobodyReports", alertstate="firing", job="a", key="k", severity="critical"}
            value: 1
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 70m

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
          - labels: ALERTS{alertname="HighlanderLockServiceProblem", alertstate="firing", job="a", instance="x", code="WARNED", severity="warning"}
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
