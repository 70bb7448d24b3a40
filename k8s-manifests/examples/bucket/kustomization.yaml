# Every night, this Job compresses the new and changed objects of a bucket, and uploads the outputs to another.
# docs/guides/kubernetes.md shows how to run it.
components:
- ../../nightly
images:
- {name: command-image, newName: registry.example/bucket, newTag: "1"}
configMapGenerator:
- name: gleaner-job
  files: [compress, pod.yaml]
  literals:
  - JOB=bucket
  - SCHEDULE=0 2 * * *
  - PARALLELISM=2
  - COMMAND=sh /job/compress {path}
  - FILL_OPTIONS=--refresh --csv /list/objects.csv
  # --refresh runs a row again when a cell that the command uses has changed, so the command is given the size and the time.
  - WORKER_OPTIONS=--pod-template /job/pod.yaml --env 'OBJECT_VERSION={size} {modified}'
patches:
- path: lister.yaml
  target: {kind: CronJob}
