# This installs what all Jobs of a namespace share: RabbitMQ and Redis, the volume of results, accounts and network policies. Apply it
# once, after k8s-manifests/new-secrets. Deleting it deletes the namespace, with all results.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../overlays/single-node
- ../reader
patches:
# The sample Job is not part of the installation.
- target: {kind: Job|ConfigMap, name: gleaner-(coordinator|worker|items)}
  patch: "{apiVersion: v1, kind: Any, metadata: {name: any}, $patch: delete}"
