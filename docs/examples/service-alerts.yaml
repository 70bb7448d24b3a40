# Rules for Prometheus (rule_files), for a service that exports the meters of the Spring Boot starter. They need no monitor.
#
# Each rule keeps only the labels pattern and, where Prometheus adds it, namespace. So it fires once however many replicas there are. If
# another label tells your sets of servers apart, add it to each `by` and `on`.
groups:
- name: gleaner-service
  rules:
  # These two fire for an hour. Their second half finds a failure that a new replica has counted before its first scrape.
  - alert: GleanerServiceJobFailed
    expr: |
      group by (namespace, pattern) (
        increase(gleaner_service_jobs_failed_total[1h]) > 0
        or (max_over_time(gleaner_service_jobs_failed_total[1h]) > 0 unless max_over_time(gleaner_service_jobs_failed_total[1h] offset 1h)))
    labels: {severity: critical}
    annotations:
      summary: "A Job of {{ $labels.pattern }} has failed: the service's log names it"
  - alert: GleanerServiceItemsFailed
    expr: |
      group by (namespace, pattern) (
        increase(gleaner_service_items_failed_total[1h]) > 0
        or (max_over_time(gleaner_service_items_failed_total[1h]) > 0 unless max_over_time(gleaner_service_items_failed_total[1h] offset 1h)))
      unless on (namespace, pattern) ALERTS{alertname="GleanerServiceJobFailed"}
    labels: {severity: warning}
    annotations:
      summary: "Items of {{ $labels.pattern }} have failed for good: the service's log names them"
  - alert: GleanerServiceStandsStill
    expr: max by (namespace, pattern) (gleaner_service_standstills) > 0
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "A Job of {{ $labels.pattern }} stands still: the service's log says why"
  - alert: GleanerServiceManyRetries
    expr: sum by (namespace, pattern) (rate(gleaner_service_attempts_failed_total[5m])) > sum by (namespace, pattern) (rate(gleaner_service_items_done_total[5m]))
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "More attempts of {{ $labels.pattern }} fail than succeed"
  - alert: GleanerServiceDisconnected
    expr: max by (namespace, pattern) (gleaner_service_disconnected) == 1
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "A worker for {{ $labels.pattern }} cannot use RabbitMQ or Redis: the service's log says why"
  # This fires for a worker that existed 26 hours ago, also if the whole service has gone since. Add the patterns of your own nightly
  # Jobs to the first selector.
  - alert: GleanerServiceNightlyOverdue
    expr: |
      group by (namespace, pattern) (max_over_time(gleaner_service_jobs_complete_total{pattern=~".*nightly.*"}[7d] offset 26h))
      unless on (namespace, pattern) (
        increase(gleaner_service_jobs_complete_total[26h]) > 0
        or (max_over_time(gleaner_service_jobs_complete_total[26h]) > 0 unless max_over_time(gleaner_service_jobs_complete_total[1h] offset 26h)))
    labels: {severity: critical}
    annotations:
      summary: "No Job of {{ $labels.pattern }} has become complete for 26 hours"
