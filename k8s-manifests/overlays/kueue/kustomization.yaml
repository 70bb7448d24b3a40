# This is like `existing`, but Kueue admits the workers, and may suspend them. A suspended worker returns its items and exits with 75. The
# coordinator is not queued, so it fills the Job meanwhile.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../existing
components:
- ../../components/kueue
