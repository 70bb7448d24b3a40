# The pod in which the scripts read the volume and run commands.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [cronjob.yaml]
images:
- {name: gleaner-coordinator, newTag: 0.8.0}
