# The list is made by an init container, and not in a pipe. If rclone dies, the pod fails and is replaced, so Gleaner never sees a
# part of the list.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: any
spec:
  jobTemplate:
    spec:
      template:
        spec:
          initContainers:
          - name: list
            image: command-image
            command:
            - /bin/sh
            - -ec
            - |
              exec >/list/objects.csv
              echo path,size,modified
              rclone lsf --recursive --files-only --csv --format pst --time-format max --use-server-modtime "$SOURCE" || exit 1
            envFrom:
            - secretRef: {name: bucket}
            resources:
              requests: {cpu: 100m, memory: 128Mi}
              limits: {memory: 512Mi}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop: [ALL]
            terminationMessagePolicy: FallbackToLogsOnError
            volumeMounts:
            - {name: list, mountPath: /list}
            - {name: tmp, mountPath: /tmp}
          containers:
          - name: run
            volumeMounts:
            - {name: list, mountPath: /list, readOnly: true}
          volumes:
          - name: list
            emptyDir: {sizeLimit: 1Gi}
