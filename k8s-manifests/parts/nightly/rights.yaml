# `gleaner run --on kubernetes` needs these rights in the namespace. ../../setup/launcher-rbac.yaml explains them.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: gleaner-nightly
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: gleaner-nightly
rules:
- {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, patch, delete]}
- {apiGroups: [""], resources: [secrets], verbs: [create, patch]}
- {apiGroups: [""], resources: [pods], verbs: [list, watch]}
- {apiGroups: [""], resources: [events, limitranges, resourcequotas], verbs: [list]}
# These three are for the server that hands Gleaner's program to an image that lacks it.
- {apiGroups: [apps], resources: [statefulsets], verbs: [get, create, patch, delete]}
- {apiGroups: [""], resources: [services], verbs: [create, patch]}
- {apiGroups: [""], resources: [pods/portforward], verbs: [get, create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: gleaner-nightly
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: gleaner-nightly
subjects:
- kind: ServiceAccount
  name: gleaner-nightly
