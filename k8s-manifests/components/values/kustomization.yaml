# The components job and nightly use this one. It adds the scripts that read the values, and names all objects after JOB, so that Jobs
# share none.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
namespace: gleaner
configMapGenerator:
- name: gleaner-job
  behavior: merge
  files:
  - gleaner-common.sh
  - gleaner-coordinator.sh
  - gleaner-nightly.sh
  - gleaner-release.sh
  - gleaner-worker.sh
  options:
    labels: {app.kubernetes.io/part-of: gleaner, gleaner.io/job: sample}
    # Flux would otherwise replace the variables in the scripts, the command and the list.
    annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}
replacements:
- source: {kind: ConfigMap, name: gleaner-job, fieldPath: data.JOB}
  targets:
  # In each of these names, JOB takes the place of the first word.
  - select: {labelSelector: gleaner.io/job=sample, kind: Job}
    fieldPaths: ["spec.template.spec.volumes.[name=job].configMap.name"]
    options: {delimiter: "-"}
  - select: {labelSelector: gleaner.io/job=sample, kind: CronJob}
    fieldPaths:
    - spec.jobTemplate.spec.template.spec.volumes.[name=job].configMap.name
    - spec.jobTemplate.spec.template.spec.serviceAccountName
    options: {delimiter: "-"}
  - select: {labelSelector: gleaner.io/job=sample, kind: RoleBinding}
    fieldPaths: [roleRef.name, subjects.0.name]
    options: {delimiter: "-"}
  - select: {labelSelector: gleaner.io/job=sample}
    fieldPaths: [metadata.name]
    options: {delimiter: "-"}
  # These come last, because they change the label by which the targets are selected.
  - select: {labelSelector: gleaner.io/job=sample, kind: Job}
    fieldPaths: ["spec.template.metadata.labels.[gleaner.io/job]"]
  - select: {labelSelector: gleaner.io/job=sample, kind: CronJob}
    fieldPaths:
    - spec.jobTemplate.metadata.labels.[gleaner.io/job]
    - spec.jobTemplate.spec.template.metadata.labels.[gleaner.io/job]
  - select: {labelSelector: gleaner.io/job=sample}
    fieldPaths: ["metadata.labels.[gleaner.io/job]"]
