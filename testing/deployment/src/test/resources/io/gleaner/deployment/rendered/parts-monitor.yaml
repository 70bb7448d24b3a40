apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: monitor
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-monitor
  namespace: gleaner
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: monitor
      app.kubernetes.io/part-of: gleaner
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: monitor
        prometheus.io/port: "9464"
        prometheus.io/scrape: "true"
      labels:
        app.kubernetes.io/component: monitor
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - monitor
        - --ui-address=127.0.0.1:4577
        - --ui-key-file=/run/secrets/monitor/key
        - --metrics=0.0.0.0:9464
        env:
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        - name: GLEANER_POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        image: gleaner-coordinator:0.8.0
        imagePullPolicy: IfNotPresent
        name: monitor
        ports:
        - containerPort: 9464
          name: metrics
        readinessProbe:
          tcpSocket:
            port: metrics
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
        - mountPath: /run/secrets/gleaner
          name: servers
          readOnly: true
        - mountPath: /run/secrets/monitor
          name: key
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      volumes:
      - name: servers
        secret:
          defaultMode: 288
          secretName: gleaner-servers
      - name: key
        secret:
          defaultMode: 288
          secretName: gleaner-monitor
      - emptyDir:
          sizeLimit: 100Mi
        name: tmp
