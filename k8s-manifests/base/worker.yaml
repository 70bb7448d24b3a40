# The sample's workers run in Gleaner's own image, take their command as arguments, and count a kill towards backoffLimit.
apiVersion: batch/v1
kind: Job
metadata: {name: gleaner-worker}
spec:
  podFailurePolicy:
    rules:
    - {action: FailJob, onExitCodes: {containerName: worker, operator: In, values: [2, 3]}}
    - {action: Ignore, onExitCodes: {containerName: worker, operator: In, values: [75]}}
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  template:
    metadata:
      annotations: {gleaner.io/command-image: null}
    spec:
      initContainers: null
      containers:
      - name: worker
        image: gleaner-worker
        command: null
        args: [--job=$(JOB), --drain=30s, --await-servers=15m, "--metrics=0.0.0.0:9464", --, factor, "{}"]
        env:
        - {name: GLEANER_START_OPTIONS, $patch: delete}
        - {name: GLEANER_COMMAND_IMAGE, $patch: delete}
        - {name: GLEANER_OVERLAY_VARIABLES, $patch: delete}
        - {name: GLEANER_OVERLAY_NAMESPACE, $patch: delete}
        - {name: GLEANER_OVERLAY_INSTALLATION, $patch: delete}
        volumeMounts:
        - {mountPath: /job, $patch: delete}
        - {mountPath: /dev/shm, $patch: delete}
        - {mountPath: /opt/gleaner, $patch: delete}
        - {mountPath: /run/gleaner-cluster, $patch: delete}
      volumes:
      - {name: job, $patch: delete}
      - {name: shm, $patch: delete}
      - {name: program, $patch: delete}
      - {name: cluster, $patch: delete}
