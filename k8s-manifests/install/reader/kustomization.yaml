# Both installations include this folder.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
resources:
- pod-template.yaml
images:
- name: gleaner-coordinator
  newTag: 0.6.0
