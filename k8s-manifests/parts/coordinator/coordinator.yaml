# The coordinator fills and seals the Job, and collects results until it ends. It exits with 0 if the Job is complete, and with 3 if it
# has failed. Workers may start first, because they wait for the Job.
apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-coordinator
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    app.kubernetes.io/component: coordinator
    gleaner.io/job: sample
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
        containerName: coordinator
        operator: In
        values: [2, 3]
    - action: Ignore # 75: asked to stop
      onExitCodes:
        containerName: coordinator
        operator: In
        values: [75]
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        app.kubernetes.io/component: coordinator
        gleaner.io/job: sample
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
        kubectl.kubernetes.io/default-container: coordinator
        # Autoscalers would otherwise evict this pod from a node whose pods request little.
        karpenter.sh/do-not-disrupt: "true"
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    spec:
      # A ReadWriteOnce volume serves one node, so all pods that mount it run on the same one.
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchExpressions:
              - {key: app.kubernetes.io/part-of, operator: In, values: [gleaner]}
              - {key: app.kubernetes.io/component, operator: In, values: [coordinator, reader]}
      restartPolicy: Never
      serviceAccountName: gleaner-coordinator
      # The token lets the coordinator watch the workers' Job; see ../accounts/coordinator-rights.yaml.
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        # Under SELinux, a pod with another level would relabel the volume and lock the others out.
        seLinuxOptions: {level: "s0:c107,c412,c853"}
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: coordinator
        image: gleaner-coordinator
        imagePullPolicy: IfNotPresent
        # The results, and the files that workers send, are saved in the subfolder JOB.
        workingDir: /results
        command: [/bin/sh, /job/gleaner-coordinator.sh]
        # These are options of gleaner fill. FILL_OPTIONS can replace each of them.
        args:
        # This chunk size suits workers that start a command for each item.
        - --chunk=32
        - --results=results.jsonl
        # Gleaner's deadline comes before that of Kubernetes, so an overdue Job ends with a reason and with its results.
        - --active-deadline=23h
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        env:
        - name: JOB
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['gleaner.io/job']"}}
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        - name: XDG_STATE_HOME
          value: /tmp/state
        # k8s-manifests/run-job sets this annotation for one start.
        - name: GLEANER_START_OPTIONS
          valueFrom: {fieldRef: {fieldPath: "metadata.annotations['gleaner.io/start-options']"}}
        # These two keep the Job apart from one of the same name in another installation.
        - name: GLEANER_OVERLAY_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: "metadata.namespace"}}
        - name: GLEANER_OVERLAY_INSTALLATION
          valueFrom: {fieldRef: {fieldPath: "metadata.annotations['gleaner.io/installation']"}}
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
        - {name: job, mountPath: /job, readOnly: true}
        - {name: results, mountPath: /results}
        - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - name: job
        configMap: {name: gleaner-job, defaultMode: 0555}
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
