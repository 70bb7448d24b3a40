# RabbitMQ accepts connections from Gleaner's pods and from producers on one port, and may open none itself.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gleaner-rabbitmq
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/part-of: gleaner
      app.kubernetes.io/component: broker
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
    # A producer is a pod with this label. In another namespace, the namespace needs the label too.
    - podSelector:
        matchLabels: {gleaner.io/producer: "true"}
    - namespaceSelector:
        matchLabels: {gleaner.io/producer: "true"}
      podSelector:
        matchLabels: {gleaner.io/producer: "true"}
    ports:
    - {protocol: TCP, port: 5672}
  egress: []
