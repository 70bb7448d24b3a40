# This Role allows `gleaner run --on kubernetes`, `apply --on kubernetes`, `get workers --on kubernetes`, and the kubectl commands of
# docs/guides/run-on-kubernetes.md. To grant it:
#
#   kubectl -n gleaner apply -f k8s-manifests/setup/launcher-rbac.yaml
#   kubectl -n gleaner create rolebinding gleaner-launcher --role=gleaner-launcher --user=anna
#
# Gleaner writes Secrets and never reads them. The workers themselves need no right at all.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gleaner-launcher
  labels:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/component: launcher
rules:
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, create, patch, delete]
- apiGroups: [""]
  resources: [secrets]
  verbs: [create, patch]
- apiGroups: [""]
  resources: [pods, events]
  verbs: [list]
# With this optional rule, Gleaner sees that a deleted pod has terminated, and frees its items at once.
- apiGroups: [""]
  resources: [pods]
  verbs: [watch]
# With this optional rule, Gleaner fits the pods' requests and limits to the namespace.
- apiGroups: [""]
  resources: [limitranges, resourcequotas]
  verbs: [list]
# These four rules are for the Redis that a run starts in the namespace. A run needs none of them if its servers are configured and its
# image is based on Gleaner's.
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, create, patch, delete]
- apiGroups: [""]
  resources: [services]
  verbs: [create, patch]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, create]
- apiGroups: [""]
  resources: [pods/portforward]
  verbs: [get, create]
# Gleaner itself uses none of the rules below. This one is for `kubectl logs`.
- apiGroups: [""]
  resources: [pods, pods/log]
  verbs: [get]
# These are for reading the URIs of the manifests' servers, and for `kubectl port-forward` to them.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [gleaner-servers]
  verbs: [get]
- apiGroups: [""]
  resources: [services]
  resourceNames: [gleaner-rabbitmq, gleaner-redis]
  verbs: [get]
