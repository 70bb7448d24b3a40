apiVersion: v1
kind: Namespace
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
  name: gleaner
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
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
    gleaner.io/job: sample
  name: gleaner-worker
  namespace: gleaner
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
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
    gleaner.io/job: sample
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
  items.txt: |
    1000000007
    1000000008
    1000000009
    1000000010
    1000000011
    1000000012
    1000000013
    1000000014
    1000000015
    1000000016
    1000000017
    1000000018
    1000000019
    1000000020
    1000000021
    1000000022
    1000000023
    1000000024
    1000000025
    1000000026
    1000000027
    1000000028
    1000000029
    1000000030
    1000000031
    1000000032
    1000000033
    1000000034
    1000000035
    1000000036
    1000000037
    1000000038
    1000000039
    1000000040
    1000000041
    1000000042
    1000000043
    1000000044
    1000000045
    1000000046
    1000000047
    1000000048
    1000000049
    1000000050
    1000000051
    1000000052
    1000000053
    1000000054
    1000000055
    1000000056
    1000000057
    1000000058
    1000000059
    1000000060
    1000000061
    1000000062
    1000000063
    1000000064
    1000000065
    1000000066
    1000000067
    1000000068
    1000000069
    1000000070
    1000000071
    1000000072
    1000000073
    1000000074
    1000000075
    1000000076
    1000000077
    1000000078
    1000000079
    1000000080
    1000000081
    1000000082
    1000000083
    1000000084
    1000000085
    1000000086
    1000000087
    1000000088
    1000000089
    1000000090
    1000000091
    1000000092
    1000000093
    1000000094
    1000000095
    1000000096
    1000000097
    1000000098
    1000000099
    1000000100
    1000000101
    1000000102
    1000000103
    1000000104
    1000000105
    1000000106
    1000000107
    1000000108
    1000000109
    1000000110
    1000000111
    1000000112
    1000000113
    1000000114
    1000000115
    1000000116
    1000000117
    1000000118
    1000000119
    1000000120
    1000000121
    1000000122
    1000000123
    1000000124
    1000000125
    1000000126
    1000000127
    1000000128
    1000000129
    1000000130
    1000000131
    1000000132
    1000000133
    1000000134
    1000000135
    1000000136
    1000000137
    1000000138
    1000000139
    1000000140
    1000000141
    1000000142
    1000000143
    1000000144
    1000000145
    1000000146
    1000000147
    1000000148
    1000000149
    1000000150
    1000000151
    1000000152
    1000000153
    1000000154
    1000000155
    1000000156
    1000000157
    1000000158
    1000000159
    1000000160
    1000000161
    1000000162
    1000000163
    1000000164
    1000000165
    1000000166
    1000000167
    1000000168
    1000000169
    1000000170
    1000000171
    1000000172
    1000000173
    1000000174
    1000000175
    1000000176
    1000000177
    1000000178
    1000000179
    1000000180
    1000000181
    1000000182
    1000000183
    1000000184
    1000000185
    1000000186
    1000000187
    1000000188
    1000000189
    1000000190
    1000000191
    1000000192
    1000000193
    1000000194
    1000000195
    1000000196
    1000000197
    1000000198
    1000000199
    1000000200
    1000000201
    1000000202
    1000000203
    1000000204
    1000000205
    1000000206
    1000000207
    1000000208
    1000000209
    1000000210
    1000000211
    1000000212
    1000000213
    1000000214
    1000000215
    1000000216
    1000000217
    1000000218
    1000000219
    1000000220
    1000000221
    1000000222
    1000000223
    1000000224
    1000000225
    1000000226
    1000000227
    1000000228
    1000000229
    1000000230
    1000000231
    1000000232
    1000000233
    1000000234
    1000000235
    1000000236
    1000000237
    1000000238
    1000000239
    1000000240
    1000000241
    1000000242
    1000000243
    1000000244
    1000000245
    1000000246
    1000000247
    1000000248
    1000000249
    1000000250
    1000000251
    1000000252
    1000000253
    1000000254
    1000000255
    1000000256
    1000000257
    1000000258
    1000000259
    1000000260
    1000000261
    1000000262
    1000000263
    1000000264
    1000000265
    1000000266
    1000000267
    1000000268
    1000000269
    1000000270
    1000000271
    1000000272
    1000000273
    1000000274
    1000000275
    1000000276
    1000000277
    1000000278
    1000000279
    1000000280
    1000000281
    1000000282
    1000000283
    1000000284
    1000000285
    1000000286
    1000000287
    1000000288
    1000000289
    1000000290
    1000000291
    1000000292
    1000000293
    1000000294
    1000000295
    1000000296
    1000000297
    1000000298
    1000000299
    1000000300
    1000000301
    1000000302
    1000000303
    1000000304
    1000000305
    1000000306
    1000000307
    1000000308
    1000000309
    1000000310
    1000000311
    1000000312
    1000000313
    1000000314
    1000000315
    1000000316
    1000000317
    1000000318
    1000000319
    1000000320
    1000000321
    1000000322
    1000000323
    1000000324
    1000000325
    1000000326
    1000000327
    1000000328
    1000000329
    1000000330
    1000000331
    1000000332
    1000000333
    1000000334
    1000000335
    1000000336
    1000000337
    1000000338
    1000000339
    1000000340
    1000000341
    1000000342
    1000000343
    1000000344
    1000000345
    1000000346
    1000000347
    1000000348
    1000000349
    1000000350
    1000000351
    1000000352
    1000000353
    1000000354
    1000000355
    1000000356
    1000000357
    1000000358
    1000000359
    1000000360
    1000000361
    1000000362
    1000000363
    1000000364
    1000000365
    1000000366
    1000000367
    1000000368
    1000000369
    1000000370
    1000000371
    1000000372
    1000000373
    1000000374
    1000000375
    1000000376
    1000000377
    1000000378
    1000000379
    1000000380
    1000000381
    1000000382
    1000000383
    1000000384
    1000000385
    1000000386
    1000000387
    1000000388
    1000000389
    1000000390
    1000000391
    1000000392
    1000000393
    1000000394
    1000000395
    1000000396
    1000000397
    1000000398
    1000000399
    1000000400
    1000000401
    1000000402
    1000000403
    1000000404
    1000000405
    1000000406
    1000000407
    1000000408
    1000000409
    1000000410
    1000000411
    1000000412
    1000000413
    1000000414
    1000000415
    1000000416
    1000000417
    1000000418
    1000000419
    1000000420
    1000000421
    1000000422
    1000000423
    1000000424
    1000000425
    1000000426
    1000000427
    1000000428
    1000000429
    1000000430
    1000000431
    1000000432
    1000000433
    1000000434
    1000000435
    1000000436
    1000000437
    1000000438
    1000000439
    1000000440
    1000000441
    1000000442
    1000000443
    1000000444
    1000000445
    1000000446
    1000000447
    1000000448
    1000000449
    1000000450
    1000000451
    1000000452
    1000000453
    1000000454
    1000000455
    1000000456
    1000000457
    1000000458
    1000000459
    1000000460
    1000000461
    1000000462
    1000000463
    1000000464
    1000000465
    1000000466
    1000000467
    1000000468
    1000000469
    1000000470
    1000000471
    1000000472
    1000000473
    1000000474
    1000000475
    1000000476
    1000000477
    1000000478
    1000000479
    1000000480
    1000000481
    1000000482
    1000000483
    1000000484
    1000000485
    1000000486
    1000000487
    1000000488
    1000000489
    1000000490
    1000000491
    1000000492
    1000000493
    1000000494
    1000000495
    1000000496
    1000000497
    1000000498
    1000000499
    1000000500
    1000000501
    1000000502
    1000000503
    1000000504
    1000000505
    1000000506
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-items-b9hbmc48t8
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
    gleaner.io/job: sample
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
kind: Job
metadata:
  labels:
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-coordinator
  namespace: gleaner
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 6
  completions: 1
  parallelism: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: coordinator
        operator: In
        values:
        - 2
        - 3
    - action: Ignore
      onExitCodes:
        containerName: coordinator
        operator: In
        values:
        - 75
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
        karpenter.sh/do-not-disrupt: "true"
        kubectl.kubernetes.io/default-container: coordinator
        prometheus.io/port: "9464"
        prometheus.io/scrape: "true"
      labels:
        app.kubernetes.io/component: coordinator
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        gleaner.io/job: sample
    spec:
      automountServiceAccountToken: true
      containers:
      - args:
        - fill
        - --job=$(JOB)
        - --items=/items/items.txt
        - --chunk=32
        - --follow
        - --results=/results/$(JOB).jsonl
        - --on=kubernetes
        - --active-deadline=23h
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        env:
        - name: JOB
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['gleaner.io/job']
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        - name: XDG_STATE_HOME
          value: /tmp/state
        image: gleaner-coordinator:0.7.0
        imagePullPolicy: IfNotPresent
        name: coordinator
        ports:
        - containerPort: 9464
          name: metrics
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
        - mountPath: /items
          name: items
          readOnly: true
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
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: gleaner-coordinator
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          name: gleaner-items-b9hbmc48t8
        name: items
      - name: results
        persistentVolumeClaim:
          claimName: gleaner-results
      - name: servers
        secret:
          defaultMode: 288
          secretName: gleaner-servers
      - emptyDir:
          sizeLimit: 1Gi
        name: tmp
  ttlSecondsAfterFinished: 86400
---
apiVersion: batch/v1
kind: Job
metadata:
  labels:
    app.kubernetes.io/component: worker
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
  name: gleaner-worker
  namespace: gleaner
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 6
  parallelism: 4
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: worker
        operator: In
        values:
        - 2
        - 3
    - action: Ignore
      onExitCodes:
        containerName: worker
        operator: In
        values:
        - 75
    - action: Ignore
      onPodConditions:
      - type: DisruptionTarget
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
        karpenter.sh/do-not-disrupt: "true"
        kubectl.kubernetes.io/default-container: worker
        prometheus.io/port: "9464"
        prometheus.io/scrape: "true"
      labels:
        app.kubernetes.io/component: worker
        app.kubernetes.io/name: gleaner
        app.kubernetes.io/part-of: gleaner
        gleaner.io/job: sample
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - --job=$(JOB)
        - --drain=30s
        - --await-servers=15m
        - --metrics=0.0.0.0:9464
        - --
        - factor
        - '{}'
        env:
        - name: JOB
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['gleaner.io/job']
        - name: GLEANER_BROKER_FILE
          value: /run/secrets/gleaner/broker
        - name: GLEANER_LEDGER_FILE
          value: /run/secrets/gleaner/ledger
        - name: GLEANER_MAX_LEASE
          value: 1h
        - name: GLEANER_TERMINATION_LOG
          value: /dev/termination-log
        - name: XDG_STATE_HOME
          value: /tmp/state
        image: gleaner-worker:0.7.0
        imagePullPolicy: IfNotPresent
        name: worker
        ports:
        - containerPort: 9464
          name: metrics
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
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /run/secrets/gleaner
          name: servers
          readOnly: true
        - mountPath: /tmp
          name: tmp
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: gleaner-worker
      terminationGracePeriodSeconds: 75
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 3600
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 3600
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: worker
            app.kubernetes.io/part-of: gleaner
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: servers
        secret:
          defaultMode: 288
          secretName: gleaner-servers
      - emptyDir:
          sizeLimit: 1Gi
        name: tmp
  ttlSecondsAfterFinished: 86400
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    gleaner.io/job: sample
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
    gleaner.io/job: sample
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
