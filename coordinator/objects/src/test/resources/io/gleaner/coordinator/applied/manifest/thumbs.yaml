apiVersion: gleaner.io/v1
kind: WorkQueueJob
metadata:
  name: thumbs
  labels: {team: images}
spec:
  parallelism: 4
  backoffLimit: 10
  items:
    file: names.txt
  maxAttempts: 5
  retryDelay: 2s
  lease: 30s
  onExit:
  - {codes: 75, action: Ignore}
  - {codes: "2,64-78", action: FailIndex}
  rate: 100/m
  speculate: true
  tolerateFailedItems: 3
  handler:
    itemTimeout: 5m
    concurrency: 2
  template:
    spec:
      containers:
      - name: convert
        command: [convert, "{}", "{.}.jpg"]
