apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-worker
  labels:
    kueue.x-k8s.io/queue-name: gleaner
  annotations:
    # The Job also completes with fewer workers, so Kueue may admit it when there is room for only one.
    kueue.x-k8s.io/job-min-parallelism: "1"
spec:
  suspend: true
