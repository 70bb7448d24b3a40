# Fills and seals the Job, then collects results until its end. Its exit code is the Job's: 0 complete, 3 failed.
# Workers may be there before: they wait for the Job to be opened.
apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-coordinator
  labels:
    app.kubernetes.io/component: coordinator
spec:
  completions: 1
  parallelism: 1
  # A pod that dies is replaced: fill goes on where it was, and results are told apart by their index.
  backoffLimit: 6
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 86400
  podFailurePolicy:
    rules:
    - action: FailJob # 2: wrong configuration; 3: the Job failed
      onExitCodes:
        operator: In
        values: [2, 3]
    - action: Ignore # 75: asked to stop
      onExitCodes:
        operator: In
        values: [75]
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    metadata:
      labels:
        app.kubernetes.io/component: coordinator
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
        kubectl.kubernetes.io/default-container: coordinator
        # Autoscalers would otherwise evict this pod from a node whose pods request little.
        karpenter.sh/do-not-disrupt: "true"
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    spec:
      restartPolicy: Never
      serviceAccountName: gleaner-coordinator
      # To see what becomes of the workers' Job: coordinator-rights.yaml.
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: coordinator
        image: gleaner-coordinator
        imagePullPolicy: IfNotPresent
        # The files that workers send are saved below this folder.
        workingDir: /results
        # The ledger's own deadline comes before Kubernetes': it ends the Job with a reason and with its results. Without
        # --on=kubernetes nobody would notice that the cluster starts no workers any more.
        args:
        - fill
        - --job=$(JOB)
        - --items=/items/items.txt
        # For workers that start a command for each item; leave it out for a stream or Java handler.
        - --chunk=32
        - --follow
        - --results=/results/$(JOB).jsonl
        - --on=kubernetes
        - --active-deadline=23h
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        env:
        - name: JOB
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['gleaner.io/job']
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        - name: XDG_STATE_HOME
          value: /tmp/state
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
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - {name: items, mountPath: /items, readOnly: true}
        - {name: results, mountPath: /results}
        - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - name: items
        configMap:
          name: gleaner-items
      - name: results
        persistentVolumeClaim:
          claimName: gleaner-results
      - name: servers
        secret:
          secretName: gleaner-servers
          defaultMode: 0440
      - name: tmp
        emptyDir:
          sizeLimit: 1Gi
