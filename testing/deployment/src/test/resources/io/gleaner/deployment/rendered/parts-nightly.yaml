apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-nightly
  namespace: gleaner
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-nightly
  namespace: gleaner
rules:
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - get
  - list
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
  - patch
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - events
  - limitranges
  - resourcequotas
  verbs:
  - list
- apiGroups:
  - apps
  resources:
  - statefulsets
  verbs:
  - get
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - services
  verbs:
  - create
  - patch
- apiGroups:
  - ""
  resources:
  - pods/portforward
  verbs:
  - get
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-nightly
  namespace: gleaner
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gleaner-nightly
subjects:
- kind: ServiceAccount
  name: gleaner-nightly
  namespace: gleaner
---
apiVersion: batch/v1
kind: CronJob
metadata:
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-nightly
  namespace: gleaner
spec:
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/component: coordinator
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        gleaner.io/job: sample
    spec:
      activeDeadlineSeconds: 86400
      backoffLimit: 6
      completions: 1
      parallelism: 1
      podFailurePolicy:
        rules:
        - action: FailJob
          onExitCodes:
            containerName: run
            operator: In
            values:
            - 2
            - 3
        - action: Ignore
          onExitCodes:
            containerName: run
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
            gleaner.io/command-image: command-image
            karpenter.sh/do-not-disrupt: "true"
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
            - --image=$(COMMAND_IMAGE)
            - --results=results.jsonl
            - --drain=30s
            - --active-deadline=23h
            - --await-servers=15m
            - --metrics=0.0.0.0:9464
            command:
            - /bin/sh
            - /job/gleaner-nightly.sh
            env:
            - name: COMMAND_IMAGE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.annotations['gleaner.io/command-image']
            - name: KUBERNETES_JOB
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/job-name']
            - name: KUBERNETES_JOB_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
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
            name: run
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
          serviceAccountName: gleaner-nightly
          terminationGracePeriodSeconds: 120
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
      ttlSecondsAfterFinished: 604800
  schedule: 0 2 * * *
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 3
  timeZone: Etc/UTC
