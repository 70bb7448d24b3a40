# This is like `existing`, but runs every night. The CronJob's pod fills a Job, starts its workers as a Kubernetes Job, collects the
# results and exits with the Job's code. launcher.yaml gives it the rights for that.
#
# Warning: this folder includes the Namespace. Applying it enforces the restricted Pod Security level on all pods there, and deleting it
# deletes everything in the namespace. It remains for compatibility; k8s-manifests/README.md says what to use instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
resources:
- ../existing
- schedule
- launcher.yaml
labels:
- pairs:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
  includeTemplates: true
configMapGenerator:
- name: gleaner-nightly
  literals:
  - worker-image=gleaner-worker:0.7.0
  - parallelism=4
patches:
- patch: |-
    {apiVersion: batch/v1, kind: Job, metadata: {name: gleaner-coordinator, namespace: gleaner}, $patch: delete}
- patch: |-
    {apiVersion: batch/v1, kind: Job, metadata: {name: gleaner-worker, namespace: gleaner}, $patch: delete}
