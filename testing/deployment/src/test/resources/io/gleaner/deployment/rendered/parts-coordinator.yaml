apiVersion: batch/v1
kind: Job
metadata:
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-coordinator
  namespace: gleaner
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 6
  completions: 1
  parallelism: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: coordinator
        operator: In
        values:
        - 2
        - 3
    - action: Ignore
      onExitCodes:
        containerName: coordinator
        operator: In
        values:
        - 75
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
        karpenter.sh/do-not-disrupt: "true"
        kubectl.kubernetes.io/default-container: coordinator
        prometheus.io/port: "9464"
        prometheus.io/scrape: "true"
      labels:
        app.kubernetes.io/component: coordinator
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        gleaner.io/job: sample
    spec:
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchExpressions:
              - key: app.kubernetes.io/part-of
                operator: In
                values:
                - gleaner
              - key: app.kubernetes.io/component
                operator: In
                values:
                - coordinator
                - reader
            topologyKey: kubernetes.io/hostname
      automountServiceAccountToken: true
      containers:
      - args:
        - --chunk=32
        - --results=results.jsonl
        - --active-deadline=23h
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        command:
        - /bin/sh
        - /job/gleaner-coordinator.sh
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
        - name: GLEANER_START_OPTIONS
          valueFrom:
            fieldRef:
              fieldPath: metadata.annotations['gleaner.io/start-options']
        - name: GLEANER_OVERLAY_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: GLEANER_OVERLAY_INSTALLATION
          valueFrom:
            fieldRef:
              fieldPath: metadata.annotations['gleaner.io/installation']
        image: gleaner-coordinator:0.8.0
        imagePullPolicy: IfNotPresent
        name: coordinator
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
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /job
          name: job
          readOnly: true
        - mountPath: /results
          name: results
        - mountPath: /run/secrets/gleaner
          name: servers
          readOnly: true
        - mountPath: /tmp
          name: tmp
        workingDir: /results
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seLinuxOptions:
          level: s0:c107,c412,c853
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: gleaner-coordinator
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          defaultMode: 365
          name: gleaner-job
        name: job
      - name: results
        persistentVolumeClaim:
          claimName: gleaner-results
      - name: servers
        secret:
          defaultMode: 288
          secretName: gleaner-servers
      - emptyDir:
          sizeLimit: 1Gi
        name: tmp
  ttlSecondsAfterFinished: 86400
