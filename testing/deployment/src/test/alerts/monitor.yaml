# Tests of the shipped alerts on the monitor's metrics. AlertRulesTest runs `promtool test rules` on each file of this folder.
rule_files: [../../../../../docs/examples/alerts.yaml]
evaluation_interval: 1m
tests:
- name: a Job that fails at its last item raises one alert, although two processes serve it, until it is retried
  interval: 1m
  input_series:
  - {series: 'gleaner_job_phase{job_name="a", phase="Failed", instance="monitor"}', values: 0 0 1 1 1 0}
  - {series: 'gleaner_job_phase{job_name="a", phase="Failed", instance="fill"}', values: 0 0 1 stale}
  - {series: 'gleaner_job_items_failed{job_name="a", instance="monitor"}', values: 0 0 1 1 1 0}
  - {series: 'gleaner_job_items_failed{job_name="a", instance="fill"}', values: 0 0 1 stale}
  - {series: 'gleaner_job_cancelled{job_name="a", instance="monitor"}', values: 0x5}
  alert_rule_test:
  - {eval_time: 1m, alertname: GleanerJobFailed}
  - eval_time: 2m
    alertname: GleanerJobFailed
    exp_alerts: &failed
    - {exp_labels: {job_name: a, severity: critical}, exp_annotations: {summary: "Job a has failed: gleaner status a"}}
  - {eval_time: 4m, alertname: GleanerJobFailed, exp_alerts: *failed}
  - {eval_time: 2m, alertname: GleanerItemsFailed}
  - {eval_time: 5m, alertname: GleanerJobFailed}

- name: a cancelled Job raises no alert, even if some of its items have failed
  interval: 1m
  input_series:
  - {series: 'gleaner_job_phase{job_name="a", phase="Failed"}', values: 1 1}
  - {series: 'gleaner_job_cancelled{job_name="a"}', values: 1 1}
  - {series: 'gleaner_job_items_failed{job_name="a"}', values: 2 2}
  alert_rule_test:
  - {eval_time: 1m, alertname: GleanerJobFailed}
  - {eval_time: 1m, alertname: GleanerItemsFailed}

- name: failed items of a Job that has not failed raise one alert
  interval: 1m
  input_series:
  - {series: 'gleaner_job_phase{job_name="a", phase="Failed", instance="one"}', values: 0 0}
  - {series: 'gleaner_job_items_failed{job_name="a", instance="one"}', values: 0 3}
  - {series: 'gleaner_job_items_failed{job_name="a", instance="two"}', values: 0 2}
  alert_rule_test:
  - {eval_time: 0m, alertname: GleanerItemsFailed}
  - eval_time: 1m
    alertname: GleanerItemsFailed
    exp_alerts:
    - {exp_labels: {job_name: a, severity: warning}, exp_annotations: {summary: "3 items of job a have failed for good: gleaner dead-letters a"}}

- name: a standstill raises one alert after ten minutes, whatever its causes, but a suspension none
  interval: 1m
  input_series:
  - {series: 'gleaner_job_standstill{job_name="a", cause="NoWorker", instance="one"}', values: 1x5 0x20}
  - {series: 'gleaner_job_standstill{job_name="a", cause="LedgerFull", instance="one"}', values: 0x5 1x20}
  - {series: 'gleaner_job_standstill{job_name="a", cause="WorkerError", instance="two"}', values: 0x7 1x20}
  - {series: 'gleaner_job_standstill{job_name="b", cause="Suspended", instance="one"}', values: 1x20}
  alert_rule_test:
  - {eval_time: 9m, alertname: GleanerStandsStill}
  - eval_time: 10m
    alertname: GleanerStandsStill
    exp_alerts:
    - {exp_labels: {job_name: a, severity: critical}, exp_annotations: {summary: "Job a stands still: gleaner status a"}}

- name: a Job without a success, or with mostly failed attempts, raises one alert each
  interval: 1m
  input_series:
  - {series: 'gleaner_job_items_open{job_name="a", instance="one"}', values: 5x70}
  - {series: 'gleaner_job_items_open{job_name="a", instance="two"}', values: 5x70}
  - {series: 'gleaner_job_suspended{job_name="a", instance="one"}', values: 0x70}
  - {series: 'gleaner_job_items_done_total{job_name="a", instance="one"}', values: 7x70}
  - {series: 'gleaner_job_items_done_total{job_name="a", instance="two"}', values: 7x70}
  - {series: 'gleaner_job_attempts_failed_total{job_name="a", instance="one"}', values: 0+2x70}
  - {series: 'gleaner_job_attempts_failed_total{job_name="a", instance="two"}', values: 0+2x70}
  - {series: 'gleaner_job_items_open{job_name="b", instance="one"}', values: 500-3x70}
  - {series: 'gleaner_job_suspended{job_name="b", instance="one"}', values: 0x70}
  - {series: 'gleaner_job_items_done_total{job_name="b", instance="one"}', values: 0+3x70}
  - {series: 'gleaner_job_attempts_failed_total{job_name="b", instance="one"}', values: 0+2x70}
  alert_rule_test:
  - eval_time: 65m
    alertname: GleanerNothingDone
    exp_alerts:
    - {exp_labels: {job_name: a, severity: warning}, exp_annotations: {summary: No item of job a was done for an hour}}
  - eval_time: 20m
    alertname: GleanerManyRetries
    exp_alerts:
    - {exp_labels: {job_name: a, severity: warning}, exp_annotations: {summary: More attempts of job a fail than succeed}}

- name: a nightly Job is overdue if its next night is missing or does not end, also after it has left the metrics
  interval: 1h
  input_series:
  # Both nights of sums end, at 2 h and at 26 h.
  - {series: 'gleaner_job_phase{job_name="sums-19700101-0100", phase="Active"}', values: _ 1 0x23}
  - {series: 'gleaner_job_end_timestamp_seconds{job_name="sums-19700101-0100"}', values: _ _ 7200x23}
  - {series: 'gleaner_job_phase{job_name="sums-19700102-0100", phase="Active"}', values: _x25 1 0x23}
  - {series: 'gleaner_job_end_timestamp_seconds{job_name="sums-19700102-0100"}', values: _x26 93600x23}
  # The second night of scans never starts.
  - {series: 'gleaner_job_phase{job_name="scans-2-19700101-0100", phase="Active", instance="one"}', values: _ 1 0x23}
  - {series: 'gleaner_job_phase{job_name="scans-2-19700101-0100", phase="Active", instance="two"}', values: _ 1 0x23}
  - {series: 'gleaner_job_end_timestamp_seconds{job_name="scans-2-19700101-0100"}', values: _ _ 7200x23}
  # The first night of nightly-export never ends.
  - {series: 'gleaner_job_phase{job_name="nightly-export-1970-01-01", phase="Active"}', values: _ 1x40}
  # This Job is not nightly.
  - {series: 'gleaner_job_phase{job_name="backfill", phase="Active"}', values: _ 1 0x23}
  alert_rule_test:
  - {eval_time: 26h, alertname: GleanerNightlyOverdue}
  - eval_time: 29h
    alertname: GleanerNightlyOverdue
    exp_alerts:
    - {exp_labels: {nightly: scans-2, severity: critical}, exp_annotations: {summary: No night of scans-2 has ended for 26 hours}}
    - {exp_labels: {nightly: nightly-export, severity: critical}, exp_annotations: {summary: No night of nightly-export has ended for 26 hours}}

- name: a server is unreachable if no monitor reaches it, and the monitor is missing if none is left
  interval: 1m
  input_series:
  - {series: 'gleaner_monitor_server_up{server="ledger", instance="one"}', values: 0x20 stale}
  - {series: 'gleaner_monitor_server_up{server="ledger", instance="two"}', values: 1x9 0x20 stale}
  - {series: 'gleaner_monitor_server_up{server="broker", instance="two"}', values: 1x30 stale}
  alert_rule_test:
  - {eval_time: 14m, alertname: GleanerServerUnreachable}
  - eval_time: 15m
    alertname: GleanerServerUnreachable
    exp_alerts:
    - {exp_labels: {server: ledger, severity: critical}, exp_annotations: {summary: "No gleaner monitor can use the ledger: its page and its log say why"}}
  - {eval_time: 35m, alertname: GleanerMonitorMissing}
  - eval_time: 36m
    alertname: GleanerMonitorMissing
    exp_alerts:
    - {exp_labels: {severity: critical}, exp_annotations: {summary: "No gleaner monitor is being scraped, so failed Jobs go unnoticed"}}

- name: a healthy staging hides no broken production
  interval: 1m
  input_series:
  - {series: 'gleaner_job_phase{namespace="production", job_name="a", phase="Failed"}', values: 1x10}
  - {series: 'gleaner_job_cancelled{namespace="staging", job_name="a"}', values: 1x10}
  - {series: 'gleaner_monitor_server_up{namespace="production", server="ledger"}', values: 0x10 stale}
  - {series: 'gleaner_monitor_server_up{namespace="staging", server="ledger"}', values: 1x20}
  alert_rule_test:
  - eval_time: 6m
    alertname: GleanerJobFailed
    exp_alerts:
    - exp_labels: {namespace: production, job_name: a, severity: critical}
      exp_annotations: {summary: "Job a has failed: gleaner status a"}
  - eval_time: 6m
    alertname: GleanerServerUnreachable
    exp_alerts:
    - exp_labels: {namespace: production, server: ledger, severity: critical}
      exp_annotations: {summary: "No gleaner monitor can use the ledger: its page and its log say why"}
  - eval_time: 17m
    alertname: GleanerMonitorMissing
    exp_alerts:
    - exp_labels: {namespace: production, severity: critical}
      exp_annotations: {summary: "No gleaner monitor is being scraped, so failed Jobs go unnoticed"}

- name: a night that cannot start raises an alert, unlike a foreign Job or a success that a sidecar has held up
  interval: 1m
  input_series:
  - {series: 'kube_job_failed{namespace="team", job_name="sums-nightly-29986395", condition="true"}', values: 1 1}
  - {series: 'kube_job_failed{namespace="team", job_name="sums-nightly-29986395", condition="false"}', values: 0 0}
  - {series: 'kube_job_failed{namespace="team", job_name="backup-29986395", condition="true"}', values: 1 1}
  - {series: 'kube_job_failed{namespace="team", job_name="held-coordinator", condition="true"}', values: 1 1}
  - {series: 'kube_job_annotations{namespace="team", job_name="held-coordinator", annotation_gleaner_io_outcome="Complete"}', values: 1 1}
  alert_rule_test:
  - eval_time: 1m
    alertname: GleanerKubernetesJobFailed
    exp_alerts:
    - exp_labels: {namespace: team, job_name: sums-nightly-29986395, severity: warning}
      exp_annotations: {summary: "The Kubernetes Job sums-nightly-29986395 has failed: kubectl -n team logs job/sums-nightly-29986395"}

- name: a Job that has ended early and whose onEnd fails stands still, but is not expected to finish items
  interval: 1m
  input_series:
  - {series: 'gleaner_job_standstill{job_name="a", cause="EndUnhandled"}', values: 1x70}
  - {series: 'gleaner_job_phase{job_name="a", phase="Active"}', values: 0x70}
  - {series: 'gleaner_job_items_open{job_name="a"}', values: 5x70}
  - {series: 'gleaner_job_suspended{job_name="a"}', values: 0x70}
  - {series: 'gleaner_job_items_done_total{job_name="a"}', values: 7x70}
  alert_rule_test:
  - eval_time: 65m
    alertname: GleanerStandsStill
    exp_alerts:
    - {exp_labels: {job_name: a, severity: critical}, exp_annotations: {summary: "Job a stands still: gleaner status a"}}
  - {eval_time: 65m, alertname: GleanerNothingDone}
