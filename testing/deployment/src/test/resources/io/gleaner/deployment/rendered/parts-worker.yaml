apiVersion: batch/v1
kind: Job
metadata:
  labels:
    app.kubernetes.io/component: worker
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-worker
  namespace: gleaner
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 6
  parallelism: 4
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: worker
        operator: In
        values:
        - 2
        - 3
    - action: Ignore
      onExitCodes:
        containerName: worker
        operator: In
        values:
        - 75
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
    - action: Ignore
      onExitCodes:
        containerName: worker
        operator: In
        values:
        - 137
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
        gleaner.io/command-image: command-image
        karpenter.sh/do-not-disrupt: "true"
        kubectl.kubernetes.io/default-container: worker
        prometheus.io/port: "9464"
        prometheus.io/scrape: "true"
      labels:
        app.kubernetes.io/component: worker
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        gleaner.io/job: sample
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - --drain=30s
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        command:
        - /bin/sh
        - /job/gleaner-worker.sh
        env:
        - name: JOB
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['gleaner.io/job']
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        - name: GLEANER_MAX_LEASE
          value: 1h
        - name: GLEANER_TERMINATION_LOG
          value: /dev/termination-log
        - name: XDG_STATE_HOME
          value: /tmp/state
        - name: GLEANER_START_OPTIONS
          valueFrom:
            fieldRef:
              fieldPath: metadata.annotations['gleaner.io/start-options']
        - name: GLEANER_COMMAND_IMAGE
          valueFrom:
            fieldRef:
              fieldPath: metadata.annotations['gleaner.io/command-image']
        - name: GLEANER_OVERLAY_VARIABLES
          valueFrom:
            fieldRef:
              fieldPath: metadata.annotations['gleaner.io/variables-digest']
        - name: GLEANER_OVERLAY_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: GLEANER_OVERLAY_INSTALLATION
          valueFrom:
            fieldRef:
              fieldPath: metadata.annotations['gleaner.io/installation']
        image: command-image
        imagePullPolicy: IfNotPresent
        name: worker
        ports:
        - containerPort: 9464
          name: metrics
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /job
          name: job
          readOnly: true
        - mountPath: /dev/shm
          name: shm
        - mountPath: /opt/gleaner
          name: program
          readOnly: true
        - mountPath: /run/secrets/gleaner
          name: servers
          readOnly: true
        - mountPath: /tmp
          name: tmp
        - mountPath: /run/gleaner-cluster
          name: cluster
          readOnly: true
      enableServiceLinks: false
      initContainers:
      - command:
        - /bin/sh
        - -c
        - cp -Rf --preserve=timestamps /opt/gleaner/* /program
        image: gleaner-worker:0.8.0
        imagePullPolicy: IfNotPresent
        name: gleaner-program
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /program
          name: program
      restartPolicy: Never
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: gleaner-worker
      terminationGracePeriodSeconds: 75
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 3600
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 3600
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: worker
            app.kubernetes.io/part-of: gleaner
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - configMap:
          defaultMode: 365
          name: gleaner-job
        name: job
      - emptyDir:
          medium: Memory
        name: shm
      - emptyDir:
          sizeLimit: 512Mi
        name: program
      - name: servers
        secret:
          defaultMode: 288
          secretName: gleaner-servers
      - emptyDir:
          sizeLimit: 1Gi
        name: tmp
      - configMap:
          name: kube-root-ca.crt
          optional: true
        name: cluster
  ttlSecondsAfterFinished: 86400
