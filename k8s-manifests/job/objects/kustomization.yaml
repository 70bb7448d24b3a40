# The two Kubernetes Jobs of ../../base, started by the scripts of ../../components/values.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
components:
- ../../components/any-image
patches:
# These belong to the installation, or are replaced by the ConfigMap gleaner-job.
- target: {kind: Namespace|ServiceAccount|Role|RoleBinding|PersistentVolumeClaim|NetworkPolicy|ConfigMap}
  patch: "{apiVersion: v1, kind: Any, metadata: {name: any}, $patch: delete}"
- path: coordinator.yaml
- path: worker.yaml
