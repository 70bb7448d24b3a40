# One page and one set of metrics for all Jobs. It is optional, and needs the Secret gleaner-monitor with the page's key.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
resources: [monitor.yaml]
images:
- {name: gleaner-coordinator, newTag: 0.8.0}
