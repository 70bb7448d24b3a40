# Add this component to the installation, and the pods of all its Jobs may connect to any address, such as a bucket or an API.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- network-policy.yaml
