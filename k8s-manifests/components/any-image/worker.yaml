apiVersion: batch/v1
kind: Job
metadata:
  name: gleaner-worker
spec:
  template:
    spec:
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
        command: [/bin/sh, /opt/gleaner/worker-in-any-image]
        volumeMounts:
        - {name: program, mountPath: /opt/gleaner, readOnly: true}
      volumes:
      - name: program
        emptyDir:
          sizeLimit: 512Mi
