apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gleaner-egress
  namespace: gleaner
  labels:
    app.kubernetes.io/part-of: gleaner
spec:
  podSelector:
    matchExpressions:
    - key: app.kubernetes.io/part-of
      operator: In
      values: [gleaner]
    # A coordinator needs outside connections to list a bucket, and for --on-end-url.
    - key: app.kubernetes.io/component
      operator: In
      values: [worker, coordinator]
  policyTypes: [Egress]
  egress:
  - {}
