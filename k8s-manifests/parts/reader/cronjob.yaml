# k8s-manifests/run-in-cluster starts a pod from this template for each command, and deletes it afterwards. The CronJob never runs. It
# only holds the template, because the built-in role admin may not use PodTemplates.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: gleaner-reader
  labels:
    app.kubernetes.io/part-of: gleaner
spec:
  suspend: true
  schedule: 0 0 29 2 *
  jobTemplate:
    spec:
      template:
        metadata:
          labels:
            app.kubernetes.io/part-of: gleaner
            app.kubernetes.io/component: reader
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
          automountServiceAccountToken: false
          enableServiceLinks: false
          terminationGracePeriodSeconds: 0
          activeDeadlineSeconds: 86400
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
          - name: reader
            image: gleaner-coordinator
            imagePullPolicy: IfNotPresent
            command: [sleep, "86400"]
            workingDir: /results
            env:
            - name: GLEANER_BROKER_FILE
              value: /run/secrets/gleaner/broker
            - name: GLEANER_LEDGER_FILE
              value: /run/secrets/gleaner/ledger
            # A command may collect results into its state folder, which must therefore outlast the pod.
            - name: XDG_STATE_HOME
              value: /results/.state
            # With this variable, advice names run-in-cluster.
            - name: GLEANER_POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            resources:
              requests: {cpu: 100m, memory: 128Mi}
              limits: {memory: 512Mi}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities:
                drop: [ALL]
            volumeMounts:
            - {name: results, mountPath: /results}
            - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
            - {name: tmp, mountPath: /tmp}
          volumes:
          - name: results
            persistentVolumeClaim:
              claimName: gleaner-results
          - name: servers
            secret:
              secretName: gleaner-servers
              defaultMode: 0440
          - name: tmp
            emptyDir:
              sizeLimit: 100Mi
