# Runs the workers in any image with glibc and a shell. An init container copies Gleaner out of the worker image.
# Add this component to an overlay, and name your image there:
#
#   images:
#   - {name: command-image, newName: python, newTag: "3.13"}
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- path: worker.yaml
  target: {kind: Job, name: gleaner-worker}
images:
- name: gleaner-worker
  newTag: 0.7.0
