# Factors the numbers of numbers.txt. Apply it after k8s-manifests/install/with-servers.
components:
- ../../job
images:
- {name: command-image, newName: gleaner-worker, newTag: 0.5.0}
configMapGenerator:
- name: gleaner-job
  files: [ITEMS=numbers.txt]
  literals:
  - JOB=factor
  - COMMAND=factor {}
  - PARALLELISM=4
