# This base has a Job's coordinator and workers, but no servers. Use it through an overlay.
#
# Warning: this folder includes the Namespace. Applying it enforces the restricted Pod Security level on all pods there, and deleting it
# deletes everything in the namespace. It remains for compatibility; k8s-manifests/README.md says what to use instead.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: gleaner
labels:
- pairs:
    app.kubernetes.io/name: gleaner
    app.kubernetes.io/part-of: gleaner
    # Every pod reads the Job's name from this label. Each new Job needs another name.
    gleaner.io/job: sample
  includeTemplates: true
resources:
- shared
- ../parts/coordinator
- ../parts/worker
patches:
- path: coordinator.yaml
- path: worker.yaml
configMapGenerator:
- name: gleaner-items
  files: [items.txt]
images:
- {name: gleaner-worker, newTag: 0.7.0}
