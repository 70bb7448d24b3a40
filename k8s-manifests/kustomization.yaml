# The servers and a sample Job in one piece, for overlays that are based on this folder. Deleting it deletes the namespace.
# For new work, use install and job: see docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- overlays/single-node
