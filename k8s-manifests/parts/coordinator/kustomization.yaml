# A Job's coordinator. The component ../../job gives it a name and its values.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
resources: [coordinator.yaml]
images:
- {name: gleaner-coordinator, newTag: 0.8.0}
