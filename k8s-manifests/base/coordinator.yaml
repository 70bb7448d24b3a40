# The coordinator fills and seals the Job, and collects results until it ends. It exits with 0 if the Job is complete, and with 3 if it
# has failed. Workers may start first, because they wait for the Job.
apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-coordinator
  labels:
    app.kubernetes.io/component: coordinator
spec:
  completions: 1
  parallelism: 1
  # A pod that dies is replaced. Its replacement continues to fill, and recognizes repeated results by their index.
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
      # The token lets the coordinator watch the workers' Job; see coordinator-rights.yaml.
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
        # Gleaner's deadline comes before that of Kubernetes, so an overdue Job ends with a reason and with its results. With
        # --on=kubernetes, the coordinator notices if the cluster has stopped starting workers.
        args:
        - fill
        - --job=$(JOB)
        - --items=/items/items.txt
        # This chunk size suits workers that start a command for each item. Leave it out for a stream or Java handler.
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
