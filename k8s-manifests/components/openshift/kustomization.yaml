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
    - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/seLinuxOptions}
# Only the pods that mount the volume of results have a level.
- target: {kind: Job, labelSelector: app.kubernetes.io/component=coordinator}
  patch: |-
    - {op: remove, path: /spec/template/spec/securityContext/seLinuxOptions}
