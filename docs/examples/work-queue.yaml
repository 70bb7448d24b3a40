# Many items per pod: every worker takes items until all are done.
#
#   seq 8 | k8s-manifests/run-in-cluster gleaner fill --job squares
#   kubectl apply -f docs/examples/work-queue.yaml
#   k8s-manifests/run-in-cluster gleaner results squares --follow --keep-order
apiVersion: batch/v1
kind: Job
metadata:
  name: squares
  namespace: gleaner
spec:
  parallelism: 2
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes: {containerName: worker, operator: In, values: [2, 3]}
    - action: Ignore
      onExitCodes: {containerName: worker, operator: In, values: [75]}
  template:
    metadata:
      # The installation's network policies let pods with these labels reach the servers.
      labels: {app.kubernetes.io/part-of: gleaner, app.kubernetes.io/component: worker}
    spec:
      restartPolicy: Never
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: worker
        image: gleaner-worker:0.8.0
        args: [--job, squares, --, expr, "{}", "*", "{}"]
        env:
        - {name: GLEANER_BROKER_FILE, value: /etc/gleaner/broker}
        - {name: GLEANER_LEDGER_FILE, value: /etc/gleaner/ledger}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: servers, mountPath: /etc/gleaner, readOnly: true}
      volumes:
      - name: servers
        secret: {secretName: gleaner-servers}
