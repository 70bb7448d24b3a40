# Add this component to an overlay for OpenShift, which chooses each pod's user and SELinux level, and refuses short image names.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
images:
- {name: rabbitmq, newName: docker.io/library/rabbitmq}
- {name: redis, newName: docker.io/library/redis}
patches:
- target: {kind: Job|StatefulSet}
  patch: |-
    - {op: remove, path: /spec/template/spec/securityContext/runAsUser}
    - {op: remove, path: /spec/template/spec/securityContext/runAsGroup}
    - {op: remove, path: /spec/template/spec/securityContext/fsGroup}
- target: {kind: Deployment, labelSelector: app.kubernetes.io/component=monitor}
  patch: |-
    - {op: remove, path: /spec/template/spec/securityContext/runAsUser}
    - {op: remove, path: /spec/template/spec/securityContext/runAsGroup}
    - {op: remove, path: /spec/template/spec/securityContext/fsGroup}
- target: {kind: CronJob}
  patch: |-
    - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/runAsUser}
    - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/runAsGroup}
    - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/fsGroup}
- target: {kind: PodTemplate}
  patch: |-
    - {op: remove, path: /template/spec/securityContext/runAsUser}
    - {op: remove, path: /template/spec/securityContext/runAsGroup}
    - {op: remove, path: /template/spec/securityContext/fsGroup}
# Not every overlay has a level, and only a field that exists can be removed.
- target: {kind: Job, labelSelector: app.kubernetes.io/component=coordinator}
  patch: |-
    - {op: add, path: /spec/template/spec/securityContext/seLinuxOptions, value: {}}
    - {op: remove, path: /spec/template/spec/securityContext/seLinuxOptions}
- target: {kind: CronJob}
  patch: |-
    - {op: add, path: /spec/jobTemplate/spec/template/spec/securityContext/seLinuxOptions, value: {}}
    - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/seLinuxOptions}
- target: {kind: PodTemplate}
  patch: |-
    - {op: add, path: /template/spec/securityContext/seLinuxOptions, value: {}}
    - {op: remove, path: /template/spec/securityContext/seLinuxOptions}
