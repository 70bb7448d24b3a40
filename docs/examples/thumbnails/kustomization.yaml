components: [../../../k8s-manifests/job]
images: [{name: command-image, newName: thumbnails, newTag: "1"}]
configMapGenerator:
- name: gleaner-job
  files: [ITEMS=names.txt]
  literals:
  - JOB=thumbnails
  - COMMAND=thumbnail /pictures/{} {output}
  - PARALLELISM=2
  - WORKER_OPTIONS=--output small/{}
