# Put rclone's program beside this file first. The one in conda-forge's package rclone is statically linked.
FROM gleaner-worker:0.8.0
COPY rclone /usr/local/bin/rclone
ENV RCLONE_CONFIG=/dev/null
