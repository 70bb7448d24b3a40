# Factors the numbers of numbers.txt. Apply k8s-manifests/setup/with-servers, and then run it with k8s-manifests/run-job.
components:
- ../../job
images:
- {name: command-image, newName: gleaner-worker, newTag: 0.8.0}
configMapGenerator:
- name: gleaner-job
  files: [ITEMS=numbers.txt]
  literals:
  - JOB=factor
  - COMMAND=factor {}
  - PARALLELISM=4
