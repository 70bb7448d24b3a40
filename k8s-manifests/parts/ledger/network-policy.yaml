# Redis accepts connections from Gleaner's pods on one port, and may open none itself.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gleaner-redis
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/part-of: gleaner
      app.kubernetes.io/component: ledger
  policyTypes: [Ingress, Egress]
  ingress:
  - from:
    - podSelector:
        matchExpressions:
        - key: app.kubernetes.io/part-of
          operator: In
          values: [gleaner]
        - key: app.kubernetes.io/component
          operator: In
          values: [worker, coordinator, reader, monitor]
    ports:
    - {protocol: TCP, port: 6379}
  egress: []
