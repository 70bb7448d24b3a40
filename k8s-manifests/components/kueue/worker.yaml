apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-worker
  labels:
    kueue.x-k8s.io/queue-name: gleaner
  annotations:
    # Fewer workers are slower, not wrong: one may begin where there is no room for all.
    kueue.x-k8s.io/job-min-parallelism: "1"
spec:
  suspend: true
