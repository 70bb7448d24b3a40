# A Job's workers. The component ../../job gives them a name and their values.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
resources: [worker.yaml]
configurations: [image-field.yaml]
images:
- {name: gleaner-worker, newTag: 0.8.0}
