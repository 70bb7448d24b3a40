# Workers, coordinators, readers and monitors accept connections only for their metrics, and reach only the ports of name servers,
# RabbitMQ and Redis, on any address. components/egress lets them reach other services.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gleaner-clients
spec:
  podSelector:
    matchExpressions:
    - key: app.kubernetes.io/part-of
      operator: In
      values: [gleaner]
    - key: app.kubernetes.io/component
      operator: In
      values: [worker, coordinator, reader, monitor]
  policyTypes: [Ingress, Egress]
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - {protocol: TCP, port: 9464}
  egress:
  - ports:
    - {protocol: UDP, port: 53}
    - {protocol: TCP, port: 53}
    # OpenShift's name servers listen on this port.
    - {protocol: UDP, port: 5353}
    - {protocol: TCP, port: 5353}
  - ports:
    - {protocol: TCP, port: 5671}
    - {protocol: TCP, port: 5672}
    - {protocol: TCP, port: 6379}
    - {protocol: TCP, port: 6380}
    # Redis Sentinel listens on this port.
    - {protocol: TCP, port: 26379}
---
# The coordinator also connects to the API server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gleaner-coordinator
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/part-of: gleaner
      app.kubernetes.io/component: coordinator
  policyTypes: [Ingress, Egress]
  ingress: []
  egress:
  - ports:
    - {protocol: TCP, port: 443}
    - {protocol: TCP, port: 6443}
    # minikube and MicroK8s use these ports.
    - {protocol: TCP, port: 8443}
    - {protocol: TCP, port: 16443}
