# kubectl apply -k k8s-manifests: everything in one namespace, RabbitMQ and Redis included. The passwords come first:
# see docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- overlays/single-node
