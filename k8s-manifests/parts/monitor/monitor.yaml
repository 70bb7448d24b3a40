# The monitor serves the page and the metrics of all Jobs on the servers. It has no volume and no rights in the cluster.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gleaner-monitor
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    app.kubernetes.io/component: monitor
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/part-of: gleaner
      app.kubernetes.io/component: monitor
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        app.kubernetes.io/component: monitor
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
        kubectl.kubernetes.io/default-container: monitor
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: monitor
        image: gleaner-coordinator
        imagePullPolicy: IfNotPresent
        args:
        - monitor
        # The page has no TLS, so only kubectl port-forward reaches it.
        - --ui-address=127.0.0.1:4577
        - --ui-key-file=/run/secrets/monitor/key
        - --metrics=0.0.0.0:9464
        env:
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        # With this variable, advice names run-in-cluster.
        - name: GLEANER_POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        ports:
        - {name: metrics, containerPort: 9464}
        # The monitor stays ready during an outage of the servers, in order to report it.
        readinessProbe:
          tcpSocket: {port: metrics}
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
        - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
        - {name: key, mountPath: /run/secrets/monitor, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - name: servers
        secret:
          secretName: gleaner-servers
          defaultMode: 0440
      - name: key
        secret:
          secretName: gleaner-monitor
          defaultMode: 0440
      - name: tmp
        emptyDir:
          sizeLimit: 100Mi
