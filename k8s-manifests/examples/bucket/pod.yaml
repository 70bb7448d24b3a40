# The workers get rclone's settings from the same Secret as the lister.
spec:
  containers:
  - envFrom:
    - secretRef: {name: bucket}
