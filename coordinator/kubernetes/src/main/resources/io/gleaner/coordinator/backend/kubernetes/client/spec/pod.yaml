volumes:
# The Secret is world-readable (0444), because the user of the image is unknown and the pod has no other users.
- {name: servers, secret: {secretName: "%s", defaultMode: 292}}
- {name: scratch, emptyDir: {}}
topologySpreadConstraints:
- maxSkew: 1
  topologyKey: kubernetes.io/hostname
  whenUnsatisfiable: ScheduleAnyway
  labelSelector: {matchLabels: {gleaner.io/job: "%s"}}
securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
containers:
- name: worker
  env:
  - {name: GLEANER_POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: GLEANER_BROKER_FILE, value: /run/secrets/gleaner/broker}
  - {name: GLEANER_LEDGER_FILE, value: /run/secrets/gleaner/ledger}
  - {name: GLEANER_TERMINATION_LOG, value: /dev/termination-log}
  volumeMounts:
  - {name: servers, mountPath: /run/secrets/gleaner, readOnly: true}
  - {name: scratch, mountPath: /tmp}
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: {drop: [ALL]}
