apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-coordinator
  namespace: gleaner
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-worker
  namespace: gleaner
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-coordinator
  namespace: gleaner
rules:
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods
  - events
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-coordinator
  namespace: gleaner
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gleaner-coordinator
subjects:
- kind: ServiceAccount
  name: gleaner-coordinator
  namespace: gleaner
---
apiVersion: v1
data:
  enabled_plugins: |
    [].
  rabbitmq.conf: |
    # The users, with hashes of their passwords, from the Secret gleaner-rabbitmq: those and no others.
    load_definitions = /run/secrets/rabbitmq/definitions.json
    log.console = true
    log.console.level = warning
    # A part of the container's limit of memory.
    vm_memory_high_watermark.absolute = 500MiB
    disk_free_limit.absolute = 200MB
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
  name: gleaner-rabbitmq-fdgfc2gh6m
  namespace: gleaner
---
apiVersion: v1
data:
  redis.conf: |
    # The users, with hashes of their passwords, are in a file from the Secret gleaner-redis.
    port 6379
    dir /data
    aclfile /run/secrets/redis/users.acl
    appendonly yes
    appendfsync always
    save ""
    # Below the container's limit of memory. A ledger must not be evicted.
    maxmemory 300mb
    maxmemory-policy noeviction
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
  name: gleaner-redis-c5bhcct256
  namespace: gleaner
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/part-of: gleaner
  name: gleaner-rabbitmq
  namespace: gleaner
spec:
  ports:
  - name: amqp
    port: 5672
    targetPort: amqp
  selector:
    app.kubernetes.io/component: broker
    app.kubernetes.io/part-of: gleaner
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: ledger
    app.kubernetes.io/part-of: gleaner
  name: gleaner-redis
  namespace: gleaner
spec:
  ports:
  - name: redis
    port: 6379
    targetPort: redis
  selector:
    app.kubernetes.io/component: ledger
    app.kubernetes.io/part-of: gleaner
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-results
  namespace: gleaner
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/component: broker
    app.kubernetes.io/part-of: gleaner
  name: gleaner-rabbitmq
  namespace: gleaner
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/part-of: gleaner
  serviceName: gleaner-rabbitmq
  template:
    metadata:
      labels:
        app.kubernetes.io/component: broker
        app.kubernetes.io/part-of: gleaner
    spec:
      automountServiceAccountToken: false
      containers:
      - image: rabbitmq:4.3-management
        imagePullPolicy: IfNotPresent
        name: rabbitmq
        ports:
        - containerPort: 5672
          name: amqp
        readinessProbe:
          periodSeconds: 5
          tcpSocket:
            port: amqp
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 200m
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 150
          periodSeconds: 2
          tcpSocket:
            port: amqp
        volumeMounts:
        - mountPath: /etc/rabbitmq/rabbitmq.conf
          name: config
          readOnly: true
          subPath: rabbitmq.conf
        - mountPath: /etc/rabbitmq/enabled_plugins
          name: config
          readOnly: true
          subPath: enabled_plugins
        - mountPath: /run/secrets/rabbitmq
          name: user
          readOnly: true
        - mountPath: /var/lib/rabbitmq
          name: home
        - mountPath: /var/lib/rabbitmq/mnesia
          name: data
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 60
      volumes:
      - configMap:
          name: gleaner-rabbitmq-fdgfc2gh6m
        name: config
      - name: user
        secret:
          defaultMode: 288
          secretName: gleaner-rabbitmq
      - emptyDir:
          sizeLimit: 100Mi
        name: home
      - emptyDir:
          sizeLimit: 100Mi
        name: tmp
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/part-of: gleaner
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 2Gi
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/component: ledger
    app.kubernetes.io/part-of: gleaner
  name: gleaner-redis
  namespace: gleaner
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: ledger
      app.kubernetes.io/part-of: gleaner
  serviceName: gleaner-redis
  template:
    metadata:
      labels:
        app.kubernetes.io/component: ledger
        app.kubernetes.io/part-of: gleaner
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - redis-server
        - /etc/redis/redis.conf
        image: redis:8
        imagePullPolicy: IfNotPresent
        name: redis
        ports:
        - containerPort: 6379
          name: redis
        readinessProbe:
          periodSeconds: 5
          tcpSocket:
            port: redis
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 150
          periodSeconds: 2
          tcpSocket:
            port: redis
        volumeMounts:
        - mountPath: /etc/redis
          name: config
          readOnly: true
        - mountPath: /run/secrets/redis
          name: user
          readOnly: true
        - mountPath: /data
          name: data
      enableServiceLinks: false
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: gleaner-redis-c5bhcct256
        name: config
      - name: user
        secret:
          defaultMode: 288
          secretName: gleaner-redis
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/part-of: gleaner
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
  name: gleaner-reader
  namespace: gleaner
spec:
  jobTemplate:
    spec:
      template:
        metadata:
          labels:
            app.kubernetes.io/component: reader
            app.kubernetes.io/part-of: gleaner
        spec:
          activeDeadlineSeconds: 86400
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
          automountServiceAccountToken: false
          containers:
          - command:
            - sleep
            - "86400"
            env:
            - name: GLEANER_BROKER_FILE
              value: /run/secrets/gleaner/broker
            - name: GLEANER_LEDGER_FILE
              value: /run/secrets/gleaner/ledger
            - name: XDG_STATE_HOME
              value: /results/.state
            - name: GLEANER_POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            image: gleaner-coordinator:0.8.0
            imagePullPolicy: IfNotPresent
            name: reader
            resources:
              limits:
                memory: 512Mi
              requests:
                cpu: 100m
                memory: 128Mi
            securityContext:
              allowPrivilegeEscalation: false
              capabilities:
                drop:
                - ALL
              readOnlyRootFilesystem: true
            volumeMounts:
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
          terminationGracePeriodSeconds: 0
          volumes:
          - name: results
            persistentVolumeClaim:
              claimName: gleaner-results
          - name: servers
            secret:
              defaultMode: 288
              secretName: gleaner-servers
          - emptyDir:
              sizeLimit: 100Mi
            name: tmp
  schedule: 0 0 29 2 *
  suspend: true
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-clients
  namespace: gleaner
spec:
  egress:
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
    - port: 5353
      protocol: UDP
    - port: 5353
      protocol: TCP
  - ports:
    - port: 5672
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: broker
          app.kubernetes.io/part-of: gleaner
  - ports:
    - port: 6379
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: ledger
          app.kubernetes.io/part-of: gleaner
  - ports:
    - port: 6379
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: run-server
          app.kubernetes.io/part-of: gleaner
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: 9464
      protocol: TCP
  podSelector:
    matchExpressions:
    - key: app.kubernetes.io/part-of
      operator: In
      values:
      - gleaner
    - key: app.kubernetes.io/component
      operator: In
      values:
      - worker
      - coordinator
      - reader
      - monitor
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  name: gleaner-coordinator
  namespace: gleaner
spec:
  egress:
  - ports:
    - port: 443
      protocol: TCP
    - port: 6443
      protocol: TCP
    - port: 8443
      protocol: TCP
    - port: 16443
      protocol: TCP
  ingress: []
  podSelector:
    matchLabels:
      app.kubernetes.io/component: coordinator
      app.kubernetes.io/part-of: gleaner
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
  name: gleaner-rabbitmq
  namespace: gleaner
spec:
  egress: []
  ingress:
  - from:
    - podSelector:
        matchExpressions:
        - key: app.kubernetes.io/part-of
          operator: In
          values:
          - gleaner
        - key: app.kubernetes.io/component
          operator: In
          values:
          - worker
          - coordinator
          - reader
          - monitor
    - podSelector:
        matchLabels:
          gleaner.io/producer: "true"
    - namespaceSelector:
        matchLabels:
          gleaner.io/producer: "true"
      podSelector:
        matchLabels:
          gleaner.io/producer: "true"
    ports:
    - port: 5672
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: broker
      app.kubernetes.io/part-of: gleaner
  policyTypes:
  - Ingress
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/part-of: gleaner
  name: gleaner-redis
  namespace: gleaner
spec:
  egress: []
  ingress:
  - from:
    - podSelector:
        matchExpressions:
        - key: app.kubernetes.io/part-of
          operator: In
          values:
          - gleaner
        - key: app.kubernetes.io/component
          operator: In
          values:
          - worker
          - coordinator
          - reader
          - monitor
    ports:
    - port: 6379
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: ledger
      app.kubernetes.io/part-of: gleaner
  policyTypes:
  - Ingress
  - Egress
