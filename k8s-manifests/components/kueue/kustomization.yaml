# Add this component to a Job's overlay, after job, and Kueue admits its workers from the LocalQueue gleaner.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- path: worker.yaml
  target: {kind: Job, labelSelector: app.kubernetes.io/component=worker}
