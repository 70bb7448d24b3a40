apiVersion: batch/v1
kind: CronJob
metadata:
  name: gleaner-nightly
  labels:
    app.kubernetes.io/component: coordinator
spec:
  # In a time zone with daylight saving time, choose an hour that exists on every night, such as 04:30.
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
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
            # Autoscalers would otherwise evict this pod from a node whose pods request little.
            karpenter.sh/do-not-disrupt: "true"
            cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
        spec:
          restartPolicy: Never
          serviceAccountName: gleaner-coordinator
          automountServiceAccountToken: true
          enableServiceLinks: false
          terminationGracePeriodSeconds: 120
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
          - name: run
            image: gleaner-coordinator
            imagePullPolicy: IfNotPresent
            # The files that workers send are saved below this folder.
            workingDir: /results
            # Each night is named after its Kubernetes Job, such as gleaner-nightly-29401560. The workers' Kubernetes Job needs a
            # different name.
            args:
            - run
            - --on=kubernetes
            - --job=$(JOB)-run
            - --namespace=$(NAMESPACE)
            - --image=$(WORKER_IMAGE)
            - --parallelism=$(PARALLELISM)
            - --items=/items/items.txt
            - --results=/results/$(JOB).jsonl
            - --active-deadline=23h
            - --await-servers=15m
            - --metrics=0.0.0.0:9464
            - --
            - factor
            - "{}"
            env:
            - name: JOB
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/job-name']
            # These values come from the ConfigMap in kustomization.yaml, because `images:` cannot change a program's arguments.
            - name: WORKER_IMAGE
              valueFrom:
                configMapKeyRef:
                  name: gleaner-nightly
                  key: worker-image
            - name: PARALLELISM
              valueFrom:
                configMapKeyRef:
                  name: gleaner-nightly
                  key: parallelism
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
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
