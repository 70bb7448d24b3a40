# Tests of the shipped alerts on the meters of the Spring Boot starter.
rule_files: [../../../../../docs/examples/service-alerts.yaml]
evaluation_interval: 1m
tests:
- name: a failed Job raises one alert for an hour, although another replica has counted its dead letter
  interval: 1m
  input_series:
  - {series: 'gleaner_service_jobs_failed_total{pattern="export-*", instance="one"}', values: 0x89 1x90}
  - {series: 'gleaner_service_jobs_failed_total{pattern="export-*", instance="two"}', values: 0x180}
  - {series: 'gleaner_service_items_failed_total{pattern="export-*", instance="two"}', values: 0x89 1x90}
  alert_rule_test:
  - {eval_time: 89m, alertname: GleanerServiceJobFailed}
  - eval_time: 90m
    alertname: GleanerServiceJobFailed
    exp_alerts: &failed
    - {exp_labels: {pattern: "export-*", severity: critical}, exp_annotations: {summary: "A Job of export-* has failed: the service's log names it"}}
  - {eval_time: 90m, alertname: GleanerServiceItemsFailed}
  - {eval_time: 145m, alertname: GleanerServiceJobFailed, exp_alerts: *failed}
  - {eval_time: 151m, alertname: GleanerServiceJobFailed}
  - {eval_time: 151m, alertname: GleanerServiceItemsFailed}

- name: a failure before a replica's first scrape raises the alert, which outlasts that replica
  interval: 1m
  input_series:
  - {series: 'gleaner_service_jobs_failed_total{pattern="export-*", instance="new"}', values: _x10 1 stale}
  alert_rule_test:
  - {eval_time: 10m, alertname: GleanerServiceJobFailed, exp_alerts: *failed}
  - {eval_time: 60m, alertname: GleanerServiceJobFailed, exp_alerts: *failed}
  - {eval_time: 71m, alertname: GleanerServiceJobFailed}

- name: neither a restart nor a gap in the scrapes repeats an old failure
  interval: 1m
  input_series:
  - {series: 'gleaner_service_jobs_failed_total{pattern="export-*", instance="one"}', values: 1x99 0x100}
  - {series: 'gleaner_service_jobs_failed_total{pattern="export-*", instance="two"}', values: 1x99 stale _x19 1x80}
  alert_rule_test:
  - {eval_time: 101m, alertname: GleanerServiceJobFailed}
  - {eval_time: 125m, alertname: GleanerServiceJobFailed}
  - {eval_time: 170m, alertname: GleanerServiceJobFailed}

- name: dead letters of a Job that has not failed raise one alert
  interval: 1m
  input_series:
  - {series: 'gleaner_service_items_failed_total{pattern="logins", instance="one"}', values: 0 0 3}
  - {series: 'gleaner_service_items_failed_total{pattern="logins", instance="two"}', values: 0 0 2}
  alert_rule_test:
  - {eval_time: 1m, alertname: GleanerServiceItemsFailed}
  - eval_time: 2m
    alertname: GleanerServiceItemsFailed
    exp_alerts:
    - {exp_labels: {pattern: logins, severity: warning}, exp_annotations: {summary: "Items of logins have failed for good: the service's log names them"}}

- name: a standstill and a lost server raise one alert each once they have lasted
  interval: 1m
  input_series:
  - {series: 'gleaner_service_standstills{pattern="logins", instance="one"}', values: 1x12 0}
  - {series: 'gleaner_service_standstills{pattern="logins", instance="two"}', values: 1x12 0}
  - {series: 'gleaner_service_disconnected{pattern="logins", instance="one"}', values: 0x13}
  - {series: 'gleaner_service_disconnected{pattern="logins", instance="two"}', values: 1x12 0}
  alert_rule_test:
  - {eval_time: 4m, alertname: GleanerServiceDisconnected}
  - eval_time: 5m
    alertname: GleanerServiceDisconnected
    exp_alerts:
    - {exp_labels: {pattern: logins, severity: critical}, exp_annotations: {summary: "A worker for logins cannot use RabbitMQ or Redis: the service's log says why"}}
  - {eval_time: 9m, alertname: GleanerServiceStandsStill}
  - eval_time: 10m
    alertname: GleanerServiceStandsStill
    exp_alerts:
    - {exp_labels: {pattern: logins, severity: critical}, exp_annotations: {summary: "A Job of logins stands still: the service's log says why"}}
  - {eval_time: 13m, alertname: GleanerServiceStandsStill}
  - {eval_time: 13m, alertname: GleanerServiceDisconnected}

- name: failed attempts raise an alert if they go on and outnumber the successes of all replicas
  interval: 1m
  input_series:
  - {series: 'gleaner_service_attempts_failed_total{pattern="bad", instance="one"}', values: 0+5x20}
  - {series: 'gleaner_service_items_done_total{pattern="bad", instance="one"}', values: 0+1x20}
  - {series: 'gleaner_service_attempts_failed_total{pattern="good", instance="one"}', values: 0+5x20}
  - {series: 'gleaner_service_items_done_total{pattern="good", instance="one"}', values: 0+3x20}
  - {series: 'gleaner_service_items_done_total{pattern="good", instance="two"}', values: 0+3x20}
  - {series: 'gleaner_service_attempts_failed_total{pattern="once", instance="one"}', values: 0 3x19}
  - {series: 'gleaner_service_items_done_total{pattern="once", instance="one"}', values: 0x20}
  alert_rule_test:
  - eval_time: 16m
    alertname: GleanerServiceManyRetries
    exp_alerts:
    - {exp_labels: {pattern: bad, severity: warning}, exp_annotations: {summary: More attempts of bad fail than succeed}}

- name: a nightly Job is overdue if no replica has seen it complete for 26 hours
  interval: 1h
  input_series:
  - {series: 'gleaner_service_jobs_complete_total{pattern="nightly-good-*"}', values: 0 1x23 2x10}
  - {series: 'gleaner_service_jobs_complete_total{pattern="nightly-stuck-*"}', values: 0 1x34}
  - {series: 'gleaner_service_jobs_complete_total{pattern="nightly-gone-*"}', values: 0 1 1}
  # The second night ends before the first scrape of a new replica.
  - {series: 'gleaner_service_jobs_complete_total{pattern="nightly-deployed-*", instance="old"}', values: 0 1x20}
  - {series: 'gleaner_service_jobs_complete_total{pattern="nightly-deployed-*", instance="new"}', values: _x25 1x10}
  - {series: 'gleaner_service_jobs_complete_total{pattern="export-*"}', values: 0x35}
  alert_rule_test:
  - {eval_time: 25h, alertname: GleanerServiceNightlyOverdue}
  - eval_time: 29h
    alertname: GleanerServiceNightlyOverdue
    exp_alerts:
    - {exp_labels: {pattern: "nightly-stuck-*", severity: critical}, exp_annotations: {summary: "No Job of nightly-stuck-* has become complete for 26 hours"}}
    - {exp_labels: {pattern: "nightly-gone-*", severity: critical}, exp_annotations: {summary: "No Job of nightly-gone-* has become complete for 26 hours"}}

- name: a busy staging hides no failing production
  interval: 1m
  input_series:
  - {series: 'gleaner_service_attempts_failed_total{namespace="production", pattern="a"}', values: 0+5x20}
  - {series: 'gleaner_service_items_done_total{namespace="production", pattern="a"}', values: 0x20}
  - {series: 'gleaner_service_items_done_total{namespace="staging", pattern="a"}', values: 0+50x20}
  alert_rule_test:
  - eval_time: 17m
    alertname: GleanerServiceManyRetries
    exp_alerts:
    - exp_labels: {namespace: production, pattern: a, severity: warning}
      exp_annotations: {summary: More attempts of a fail than succeed}
