# Rules for Prometheus (rule_files).
groups:
- name: gleaner
  rules:
  - alert: GleanerItemsFailed
    expr: gleaner_job_items_failed > 0
    annotations:
      summary: "{{ $value }} items of job {{ $labels.job_name }} have failed for good: gleaner dead-letters {{ $labels.job_name }}"
  - alert: GleanerStandsStill
    expr: gleaner_job_standstill{cause!~"Suspended|NotSealed"} == 1
    for: 10m
    annotations:
      summary: "Job {{ $labels.job_name }} stands still ({{ $labels.cause }}): gleaner status {{ $labels.job_name }}"
  - alert: GleanerNothingDone
    expr: gleaner_job_items_open > 0 and gleaner_job_suspended == 0 and increase(gleaner_job_items_done_total[1h]) == 0
    for: 1h
    annotations:
      summary: "No item of job {{ $labels.job_name }} was done for an hour"
  - alert: GleanerManyRetries
    expr: rate(gleaner_job_attempts_failed_total[15m]) > rate(gleaner_job_items_done_total[15m])
    for: 15m
    annotations:
      summary: "More attempts of job {{ $labels.job_name }} fail than succeed"
