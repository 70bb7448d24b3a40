# Rules for Prometheus (rule_files). They expect a `gleaner monitor --metrics` to be scraped. For a Spring Boot service without a
# monitor, use service-alerts.yaml instead.
#
# Several processes may serve the same Job, so each rule keeps only the labels job_name and, where Prometheus adds it, namespace. If
# another label tells your sets of servers apart, add it to each `by` and `on`.
groups:
- name: gleaner
  rules:
  - alert: GleanerJobFailed
    expr: |
      max by (namespace, job_name) (gleaner_job_phase{phase="Failed"}) == 1
      unless on (namespace, job_name) gleaner_job_cancelled == 1
    labels: {severity: critical}
    annotations:
      summary: "Job {{ $labels.job_name }} has failed: gleaner status {{ $labels.job_name }}"
  - alert: GleanerItemsFailed
    expr: |
      max by (namespace, job_name) (gleaner_job_items_failed) > 0
      unless on (namespace, job_name) gleaner_job_phase{phase="Failed"} == 1
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} items of job {{ $labels.job_name }} have failed for good: gleaner dead-letters {{ $labels.job_name }}"
  # The cause is not a label, because processes may disagree about it, and it may change while the Job stands still.
  - alert: GleanerStandsStill
    expr: max by (namespace, job_name) (gleaner_job_standstill{cause!~"Suspended|NotSealed"}) == 1
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "Job {{ $labels.job_name }} stands still: gleaner status {{ $labels.job_name }}"
  - alert: GleanerNothingDone
    expr: |
      max by (namespace, job_name) (gleaner_job_items_open) > 0
      and max by (namespace, job_name) (gleaner_job_suspended) == 0
      and max by (namespace, job_name) (increase(gleaner_job_items_done_total[1h])) == 0
      unless on (namespace, job_name) gleaner_job_phase{phase="Active"} == 0
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "No item of job {{ $labels.job_name }} was done for an hour"
  - alert: GleanerManyRetries
    expr: |
      max by (namespace, job_name) (rate(gleaner_job_attempts_failed_total[15m])) > max by (namespace, job_name) (rate(gleaner_job_items_done_total[15m]))
      unless on (namespace, job_name) gleaner_job_phase{phase="Active"} == 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "More attempts of job {{ $labels.job_name }} fail than succeed"
  # This fires for a nightly Job that existed 26 hours ago, if none of its nights has ended since. It does so for a week. The label
  # nightly is the name without a date at its end. Add the names of your own nightly Jobs to both patterns.
  - alert: GleanerNightlyOverdue
    expr: |
      group by (namespace, nightly) (label_replace(
        last_over_time(gleaner_job_phase{phase="Active", job_name=~".*nightly.*|.+-[0-9]{8}-[0-9]{4}"}[7d] offset 26h),
        "nightly", "$1", "job_name", "(.+?)(-[0-9]{4}[-0-9]{4,})?"))
      unless
      time() - max by (namespace, nightly) (label_replace(
        max_over_time(gleaner_job_end_timestamp_seconds{job_name=~".*nightly.*|.+-[0-9]{8}-[0-9]{4}"}[26h]),
        "nightly", "$1", "job_name", "(.+?)(-[0-9]{4}[-0-9]{4,})?")) < 26 * 3600
    labels: {severity: critical}
    annotations:
      summary: "No night of {{ $labels.nightly }} has ended for 26 hours"
- name: gleaner-monitor
  rules:
  # A namespace that has had a monitor is missed for a week.
  - alert: GleanerMonitorMissing
    expr: |
      (group by (namespace) (last_over_time(gleaner_monitor_server_up[7d])) unless on (namespace) gleaner_monitor_server_up)
      or on () absent(gleaner_monitor_server_up)
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "No gleaner monitor is being scraped, so failed Jobs go unnoticed"
  - alert: GleanerServerUnreachable
    expr: max by (namespace, server) (gleaner_monitor_server_up) == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "No gleaner monitor can use the {{ $labels.server }}: its page and its log say why"
# This group needs kube-state-metrics. A Job that cannot even start never reaches the servers, so no monitor sees it.
- name: gleaner-kubernetes
  rules:
  # The pattern matches the names that k8s-manifests gives to coordinators and nights. The annotation marks a successful one that was
  # ended because of a sidecar. It is exported only with --metric-annotations-allowlist=jobs=[gleaner.io/outcome].
  - alert: GleanerKubernetesJobFailed
    expr: |
      max by (namespace, job_name) (
        kube_job_failed{condition="true", job_name=~".+-(coordinator|nightly-[0-9]+|now-[0-9]{8}-[0-9]{6})"}) == 1
      unless on (namespace, job_name) kube_job_annotations{annotation_gleaner_io_outcome="Complete"}
    labels: {severity: warning}
    annotations:
      summary: "The Kubernetes Job {{ $labels.job_name }} has failed: kubectl -n {{ $labels.namespace }} logs job/{{ $labels.job_name }}"
