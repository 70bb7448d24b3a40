# The pod of a run's Redis. It satisfies the "restricted" Pod Security Standard.
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
containers:
- name: redis
  imagePullPolicy: IfNotPresent
  command: [redis-server, /run/secrets/redis/redis.conf]
  ports:
  - {name: redis, containerPort: 6379}
  readinessProbe: {tcpSocket: {port: redis}, periodSeconds: 1, failureThreshold: 10}
  terminationMessagePolicy: FallbackToLogsOnError
  resources:
    requests: {cpu: 100m}
    limits: {cpu: "1"}
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: {drop: [ALL]}
  volumeMounts:
  - {name: configuration, mountPath: /run/secrets/redis, readOnly: true}
  - {name: data, mountPath: /data}
