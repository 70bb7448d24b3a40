# A whole Job in one file: four workers factor 100 numbers. Apply ../setup first, and then this file with `kubectl apply -f`.
# The results are in the coordinator's log: kubectl -n gleaner logs job/plain-coordinator
apiVersion: batch/v1
kind: Job
metadata:
  name: plain-worker
  namespace: gleaner
  # The coordinator finds its workers by these labels, and the network policies admit the pods by them.
  labels: &worker {app.kubernetes.io/part-of: gleaner, app.kubernetes.io/component: worker, gleaner.io/job: plain}
spec:
  parallelism: 4     # There is no `completions`, because a worker exits with 0 only when every item has ended.
  backoffLimit: 6    # This limits the crashes of workers. A failing item never ends its worker.
  podFailurePolicy:
    rules:
    - {action: FailJob, onExitCodes: {containerName: worker, operator: In, values: [2, 3]}}  # wrong configuration, or a failed Job
    - {action: Ignore, onExitCodes: {containerName: worker, operator: In, values: [75]}}     # asked to stop
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}                          # evicted
    - {action: Ignore, onExitCodes: {containerName: worker, operator: In, values: [137]}}    # killed, usually for lack of memory
  template:
    metadata: {labels: *worker}
    spec:
      restartPolicy: Never
      serviceAccountName: gleaner-worker
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: worker
        image: gleaner-worker:0.8.0
        args: [--job=plain, --await-servers=15m, --, factor, "{}"]
        env:
        - {name: GLEANER_BROKER_FILE, value: /run/secrets/gleaner/broker}
        - {name: GLEANER_LEDGER_FILE, value: /run/secrets/gleaner/ledger}
        volumeMounts: [{name: servers, mountPath: /run/secrets/gleaner}]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes: [{name: servers, secret: {secretName: gleaner-servers}}]
---
# The coordinator fills the queue, prints the results, and exits with 0 if the Job is complete or with 3 if it has failed.
apiVersion: batch/v1
kind: Job
metadata: {name: plain-coordinator, namespace: gleaner}
spec:
  podFailurePolicy:
    rules:
    - {action: FailJob, onExitCodes: {containerName: coordinator, operator: In, values: [2, 3]}}
    - {action: Ignore, onExitCodes: {containerName: coordinator, operator: In, values: [75]}}
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  template:
    metadata:
      labels: {app.kubernetes.io/part-of: gleaner, app.kubernetes.io/component: coordinator, gleaner.io/job: plain}
    spec:
      restartPolicy: Never
      serviceAccountName: gleaner-coordinator
      automountServiceAccountToken: true    # With --on=kubernetes, the coordinator watches the workers' pods.
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: coordinator
        image: gleaner-coordinator:0.8.0
        command: [bash, -c, "exec gleaner fill --job=plain --follow --on=kubernetes --await-servers=15m < <(seq 100)"]
        env:
        - {name: GLEANER_BROKER_FILE, value: /run/secrets/gleaner/broker}
        - {name: GLEANER_LEDGER_FILE, value: /run/secrets/gleaner/ledger}
        volumeMounts: [{name: servers, mountPath: /run/secrets/gleaner}]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes: [{name: servers, secret: {secretName: gleaner-servers}}]
