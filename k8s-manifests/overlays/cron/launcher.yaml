# These are the rights of `gleaner run --on kubernetes` in this namespace: the first four rules of ../../launcher-rbac.yaml. This is a
# separate Role, because the other overlays replace the Role gleaner-coordinator.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gleaner-cron
rules:
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, create, patch, delete]
# Gleaner passes the servers' URIs to the workers in a Secret, which it writes and never reads.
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gleaner-cron
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gleaner-cron
subjects:
- kind: ServiceAccount
  name: gleaner-coordinator
