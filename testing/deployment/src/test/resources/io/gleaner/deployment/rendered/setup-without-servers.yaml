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
    - port: 5671
      protocol: TCP
    - port: 5672
      protocol: TCP
    - port: 6379
      protocol: TCP
    - port: 6380
      protocol: TCP
    - port: 26379
      protocol: TCP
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
