# The workers are a Kubernetes Job that consumes a work queue. Each pod takes items from RabbitMQ, and runs a command for each.
apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-worker
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    app.kubernetes.io/component: worker
    gleaner.io/job: sample
spec:
  # This many pods work at once; the value PARALLELISM replaces the number. There is no `completions`, so Kubernetes starts no pod after
  # the first one has succeeded. That is safe because a worker exits with 0 only when every item of the Job has ended.
  parallelism: 4
  # This limits the crashes of workers: exit code 1, and any other that has no rule below. A failing item never ends its worker.
  backoffLimit: 6
  # The rules name their container, because a sidecar's exit codes mean something else.
  podFailurePolicy:
    rules:
    # 2: the configuration is wrong. 3: the Job has failed. A new pod would end in the same way.
    - action: FailJob
      onExitCodes: {containerName: worker, operator: In, values: [2, 3]}
    # 75: the worker was asked to stop, and has returned its items to the queue.
    - action: Ignore
      onExitCodes: {containerName: worker, operator: In, values: [75]}
    # The cluster has evicted or preempted the pod, which is no fault of the worker.
    - action: Ignore
      onPodConditions: [{type: DisruptionTarget}]
    # 137: the worker was killed, usually because an item needed too much memory. That costs the item an attempt. The coordinator applies
    # backoffLimit to the workers that are killed without an item.
    - action: Ignore
      onExitCodes: {containerName: worker, operator: In, values: [137]}
  activeDeadlineSeconds: 86400
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        app.kubernetes.io/component: worker
        gleaner.io/job: sample
      annotations:
        gleaner.io/command-image: command-image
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
      # This copies Gleaner into the pod, so that the worker can run in the image of your command.
      initContainers:
      - name: gleaner-program
        image: gleaner-worker
        imagePullPolicy: IfNotPresent
        # Java uses its archive of classes only if the jars keep their times.
        command: [/bin/sh, -c, "cp -Rf --preserve=timestamps /opt/gleaner/* /program"]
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
        - {name: program, mountPath: /program}
      containers:
      - name: worker
        image: command-image
        imagePullPolicy: IfNotPresent
        # The script starts gleaner worker with the value COMMAND.
        command: [/bin/sh, /job/gleaner-worker.sh]
        # These are options of gleaner worker. WORKER_OPTIONS can replace each of them.
        args:
        - --drain=30s
        # The servers may still be starting, and a pod that gave up on them would count towards backoffLimit.
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        env:
        - name: JOB
          valueFrom: {fieldRef: {fieldPath: "metadata.labels['gleaner.io/job']"}}
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        # Long items survive an outage of Redis.
        - name: GLEANER_MAX_LEASE
          value: 1h
        - name: GLEANER_TERMINATION_LOG
          value: /dev/termination-log
        - name: XDG_STATE_HOME
          value: /tmp/state
        # These say how, with what and where the Job was started. k8s-manifests/run-job sets the annotations that are not above.
        - name: GLEANER_START_OPTIONS
          valueFrom: {fieldRef: {fieldPath: "metadata.annotations['gleaner.io/start-options']"}}
        - name: GLEANER_COMMAND_IMAGE
          valueFrom: {fieldRef: {fieldPath: "metadata.annotations['gleaner.io/command-image']"}}
        - name: GLEANER_OVERLAY_VARIABLES
          valueFrom: {fieldRef: {fieldPath: "metadata.annotations['gleaner.io/variables-digest']"}}
        - name: GLEANER_OVERLAY_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: "metadata.namespace"}}
        - name: GLEANER_OVERLAY_INSTALLATION
          valueFrom: {fieldRef: {fieldPath: "metadata.annotations['gleaner.io/installation']"}}
        ports:
        - {name: metrics, containerPort: 9464}
        # Commands run in the worker's container, so add what they need here. There is no CPU limit, because a throttled worker can miss
        # heartbeats and lose its leases.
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
        - {name: job, mountPath: /job, readOnly: true}
        - {name: shm, mountPath: /dev/shm}
        - {name: program, mountPath: /opt/gleaner, readOnly: true}
        - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
        - {name: tmp, mountPath: /tmp}
        - {name: cluster, mountPath: /run/gleaner-cluster, readOnly: true}
      volumes:
      - name: job
        configMap: {name: gleaner-job, defaultMode: 0555}
      # Without this, /dev/shm has 64 MB. What it holds counts towards the container's memory limit.
      - name: shm
        emptyDir: {medium: Memory}
      - name: program
        emptyDir:
          sizeLimit: 512Mi
      - name: servers
        secret:
          secretName: gleaner-servers
          defaultMode: 0440
      - name: tmp
        emptyDir:
          sizeLimit: 1Gi
      # The cluster's public certificate keeps these workers out of a Job that another cluster runs on the same servers.
      - name: cluster
        configMap: {name: kube-root-ca.crt, optional: true}
