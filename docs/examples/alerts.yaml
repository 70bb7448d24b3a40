# Rules for Prometheus (rule_files). They expect a `gleaner monitor --metrics` to be scraped. For a Spring Boot service without a
# monitor, use service-alerts.yaml instead.
#
# Several processes may serve the same Job, so each rule keeps only the label job_name. If one Prometheus watches several sets of
# servers, add the label that tells them apart to each `by` and `on`.
groups:
- name: gleaner
  rules:
  - alert: GleanerJobFailed
    expr: |
      max by (job_name) (gleaner_job_phase{phase="Failed"}) == 1
      unless on (job_name) gleaner_job_cancelled == 1
    annotations:
      summary: "Job {{ $labels.job_name }} has failed: gleaner status {{ $labels.job_name }}"
  - alert: GleanerItemsFailed
    expr: |
      max by (job_name) (gleaner_job_items_failed) > 0
      unless on (job_name) gleaner_job_phase{phase="Failed"} == 1
    annotations:
      summary: "{{ $value }} items of job {{ $labels.job_name }} have failed for good: gleaner dead-letters {{ $labels.job_name }}"
  # The cause is not a label, because processes may disagree about it, and it may change while the Job stands still.
  - alert: GleanerStandsStill
    expr: max by (job_name) (gleaner_job_standstill{cause!~"Suspended|NotSealed"}) == 1
    for: 10m
    annotations:
      summary: "Job {{ $labels.job_name }} stands still: gleaner status {{ $labels.job_name }}"
  - alert: GleanerNothingDone
    expr: |
      max by (job_name) (gleaner_job_items_open) > 0
      and max by (job_name) (gleaner_job_suspended) == 0
      and max by (job_name) (increase(gleaner_job_items_done_total[1h])) == 0
    for: 1h
    annotations:
      summary: "No item of job {{ $labels.job_name }} was done for an hour"
  - alert: GleanerManyRetries
    expr: |
      max by (job_name) (rate(gleaner_job_attempts_failed_total[15m])) > max by (job_name) (rate(gleaner_job_items_done_total[15m]))
      unless on (job_name) gleaner_job_phase{phase="Active"} == 0
    for: 15m
    annotations:
      summary: "More attempts of job {{ $labels.job_name }} fail than succeed"
  # This fires for a nightly Job that existed 26 hours ago, if none of its nights has ended since. It does so for a week. The label
  # nightly is the name without a date at its end. Add the names of your own nightly Jobs to both patterns.
  - alert: GleanerNightlyOverdue
    expr: |
      group by (nightly) (label_replace(
        last_over_time(gleaner_job_phase{phase="Active", job_name=~".*nightly.*|.+-[0-9]{8}-[0-9]{4}"}[7d] offset 26h),
        "nightly", "$1", "job_name", "(.+?)(-[0-9]{4}[-0-9]{4,})?"))
      unless
      time() - max by (nightly) (label_replace(
        max_over_time(gleaner_job_end_timestamp_seconds{job_name=~".*nightly.*|.+-[0-9]{8}-[0-9]{4}"}[26h]),
        "nightly", "$1", "job_name", "(.+?)(-[0-9]{4}[-0-9]{4,})?")) < 26 * 3600
    annotations:
      summary: "No night of {{ $labels.nightly }} has ended for 26 hours"
- name: gleaner-monitor
  rules:
  - alert: GleanerMonitorMissing
    expr: absent(gleaner_monitor_server_up)
    for: 5m
    annotations:
      summary: "No gleaner monitor is being scraped, so failed Jobs go unnoticed"
  - alert: GleanerServerUnreachable
    expr: max by (server) (gleaner_monitor_server_up) == 0
    for: 5m
    annotations:
      summary: "No gleaner monitor can use the {{ $labels.server }}: its page and its log say why"
