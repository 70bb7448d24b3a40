# The Job of the Kubernetes documentation (https://kubernetes.io/docs/concepts/workloads/controllers/job/,
# controllers/job.yaml), with the ttlSecondsAfterFinished of its page on clean-up
# (https://kubernetes.io/docs/concepts/workloads/controllers/ttlafterfinished/). `gleaner apply` runs it with this machine's perl.
apiVersion: batch/v1
kind: Job
metadata:
  name: pi
spec:
  ttlSecondsAfterFinished: 100
  template:
    spec:
      containers:
      - name: pi
        image: perl:5.34.0
        command: ["perl",  "-Mbignum=bpi", "-wle", "print bpi(2000)"]
      restartPolicy: Never
  backoffLimit: 4
