# Use this pod to read results and run Gleaner's commands, also after the coordinator has ended. With a ReadWriteOnce volume, it must run
# on the coordinator's node.
#
#   kubectl -n gleaner apply -f k8s-manifests/reader.yaml
#   kubectl -n gleaner wait pod/gleaner-reader --timeout=5m --for=condition=Ready
#   kubectl -n gleaner exec gleaner-reader -- cat /results/sample.jsonl >results.jsonl
#   kubectl -n gleaner exec gleaner-reader -- gleaner dead-letters sample
#   kubectl -n gleaner delete pod gleaner-reader
apiVersion: v1
kind: Pod
metadata:
  name: gleaner-reader
  labels:
    app.kubernetes.io/part-of: gleaner
    app.kubernetes.io/component: reader
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 0
  activeDeadlineSeconds: 86400
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: reader
    image: gleaner-coordinator:0.7.0
    imagePullPolicy: IfNotPresent
    command: [sleep, "86400"]
    env:
    - name: GLEANER_BROKER_FILE
      value: /run/secrets/gleaner/broker
    - name: GLEANER_LEDGER_FILE
      value: /run/secrets/gleaner/ledger
    - name: XDG_STATE_HOME
      value: /results/.state
    resources:
      requests: {cpu: 100m, memory: 128Mi}
      limits: {memory: 512Mi}
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop: [ALL]
    volumeMounts:
    - {name: results, mountPath: /results}
    - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
    - {name: tmp, mountPath: /tmp}
  volumes:
  - name: results
    persistentVolumeClaim:
      claimName: gleaner-results
  - name: servers
    secret:
      secretName: gleaner-servers
      defaultMode: 0440
  - name: tmp
    emptyDir:
      sizeLimit: 100Mi
