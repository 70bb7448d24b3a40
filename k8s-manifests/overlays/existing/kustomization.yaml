# This overlay uses your own RabbitMQ and Redis. Put their URIs into the Secret gleaner-servers:
#
#   kubectl -n gleaner create secret generic gleaner-servers --from-file=broker=FILE --from-file=ledger=FILE
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
