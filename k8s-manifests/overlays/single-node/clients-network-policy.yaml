# Not to any RabbitMQ and Redis, but to these.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gleaner-clients
spec:
  egress:
  - ports:
    - {protocol: UDP, port: 53}
    - {protocol: TCP, port: 53}
    # OpenShift's name servers listen on this port.
    - {protocol: UDP, port: 5353}
    - {protocol: TCP, port: 5353}
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/part-of: gleaner
          app.kubernetes.io/component: broker
    ports:
    - {protocol: TCP, port: 5672}
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/part-of: gleaner
          app.kubernetes.io/component: ledger
    ports:
    - {protocol: TCP, port: 6379}
  # The Redis that `gleaner run --on kubernetes` may start.
  - to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/part-of: gleaner
          app.kubernetes.io/component: run-server
    ports:
    - {protocol: TCP, port: 6379}
