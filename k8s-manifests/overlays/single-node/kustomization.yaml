# This overlay includes one RabbitMQ and one Redis, each with a volume. k8s-manifests/new-secrets generates their passwords.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
resources:
- ../../base
- rabbitmq.yaml
- redis.yaml
- network-policy.yaml
labels:
- pairs:
    app.kubernetes.io/part-of: gleaner
  includeTemplates: true
configMapGenerator:
- name: gleaner-rabbitmq
  files:
  - rabbitmq.conf
  - enabled_plugins
- name: gleaner-redis
  files:
  - redis.conf
patches:
- path: clients-network-policy.yaml
