# The workers are a Kubernetes Job with a work queue, so it has no completions. Kubernetes starts no pod after the first one has
# succeeded, and a worker exits with 0 only when the whole Job is complete.
apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-worker
  labels:
    app.kubernetes.io/component: worker
spec:
  parallelism: 4
  backoffLimit: 6
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 86400
  podFailurePolicy:
    rules:
    - action: FailJob # 2: wrong configuration; 3: the Job failed
      onExitCodes:
        operator: In
        values: [2, 3]
    - action: Ignore # 75: the worker was asked to stop, and has returned its items
      onExitCodes:
        operator: In
        values: [75]
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    metadata:
      labels:
        app.kubernetes.io/component: worker
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
        kubectl.kubernetes.io/default-container: worker
        # Autoscalers would otherwise evict a busy worker from a node whose pods request little.
        karpenter.sh/do-not-disrupt: "true"
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    spec:
      # A worker stays on a node that is cut off for as long as its leases can last (GLEANER_MAX_LEASE).
      tolerations:
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 3600}
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 3600}
      restartPolicy: Never
      serviceAccountName: gleaner-worker
      automountServiceAccountToken: false
      enableServiceLinks: false
      # This must exceed --drain plus --grace plus 1 s, which is the longest that a worker takes to stop.
      terminationGracePeriodSeconds: 75
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels:
            app.kubernetes.io/part-of: gleaner
            app.kubernetes.io/component: worker
      containers:
      - name: worker
        image: gleaner-worker
        imagePullPolicy: IfNotPresent
        # The command for each item follows the --. For your own program, build an image FROM gleaner-worker, or use components/any-image.
        args:
        - --job=$(JOB)
        - --drain=30s
        # The servers may still be starting, and a pod that gave up on them would count towards backoffLimit.
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        - --
        - factor
        - "{}"
        env:
        - name: JOB
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['gleaner.io/job']
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        # Long items survive an outage of Redis. Unlike --max-lease, the variable is ignored by an older worker image.
        - name: GLEANER_MAX_LEASE
          value: 1h
        - name: GLEANER_TERMINATION_LOG
          value: /dev/termination-log
        - name: XDG_STATE_HOME
          value: /tmp/state
        # Commands run in the worker's container, so add what they need here. There is no CPU limit, because a throttled worker can miss
        # heartbeats and lose its leases.
        ports:
        - {name: metrics, containerPort: 9464}
        resources:
          requests: {cpu: 100m, memory: 256Mi}
          limits: {memory: 512Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - name: servers
        secret:
          secretName: gleaner-servers
          defaultMode: 0440
      - name: tmp
        emptyDir:
          sizeLimit: 1Gi
