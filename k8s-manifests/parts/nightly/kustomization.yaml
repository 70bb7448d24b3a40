# A scheduled Job with its account. The component ../../nightly gives it a name and its values.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
labels:
- pairs: {app.kubernetes.io/part-of: gleaner, gleaner.io/job: sample}
  includeTemplates: true
resources: [cronjob.yaml, rights.yaml]
configurations: [image-field.yaml]
images:
- {name: gleaner-coordinator, newTag: 0.8.0}
