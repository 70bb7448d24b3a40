# As `existing`, with workers that Kueue admits. Kueue starts and suspends them as there is room; a suspended worker gives its
# items back and ends with 75. The coordinator is not queued: it fills meanwhile.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../existing
components:
- ../../components/kueue
