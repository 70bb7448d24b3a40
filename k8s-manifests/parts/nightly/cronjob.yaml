# Each night, one pod fills a Job, starts its workers as a Kubernetes Job, collects the results and exits with the Job's code.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: gleaner-nightly
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/component: coordinator
spec:
  # The value SCHEDULE replaces this. In a time zone with daylight saving time, choose an hour that exists on every night.
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/component: coordinator
    spec:
      completions: 1
      parallelism: 1
      # A pod that dies is replaced, and its replacement resumes the same Job.
      backoffLimit: 6
      activeDeadlineSeconds: 86400
      ttlSecondsAfterFinished: 604800
      podFailurePolicy:
        rules:
        - action: FailJob # 2: wrong configuration; 3: the Job failed
          onExitCodes:
            containerName: run
            operator: In
            values: [2, 3]
        - action: Ignore # 75: asked to stop
          onExitCodes:
            containerName: run
            operator: In
            values: [75]
        - action: Ignore
          onPodConditions:
          - type: DisruptionTarget
      template:
        metadata:
          labels:
            app.kubernetes.io/name: gleaner
            app.kubernetes.io/component: coordinator
          annotations:
            gleaner.io/command-image: command-image
            prometheus.io/scrape: "true"
            prometheus.io/port: "9464"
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
          serviceAccountName: gleaner-nightly
          automountServiceAccountToken: true
          enableServiceLinks: false
          terminationGracePeriodSeconds: 120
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
          - name: run
            image: gleaner-coordinator
            imagePullPolicy: IfNotPresent
            # The results, and the files that workers send, are saved in the subfolder JOB.
            workingDir: /results
            command: [/bin/sh, /job/gleaner-nightly.sh]
            # These are options of gleaner run. FILL_OPTIONS and WORKER_OPTIONS can replace each of them.
            args:
            - --image=$(COMMAND_IMAGE)
            - --results=results.jsonl
            - --drain=30s
            - --active-deadline=23h
            - --await-servers=15m
            - --metrics=0.0.0.0:9464
            env:
            - name: COMMAND_IMAGE
              valueFrom: {fieldRef: {fieldPath: "metadata.annotations['gleaner.io/command-image']"}}
            - name: KUBERNETES_JOB
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}}
            - name: KUBERNETES_JOB_UID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}}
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
