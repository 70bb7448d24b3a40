#!/bin/sh
# Becomes a worker of the Job. The arguments are default options.
# shellcheck source=k8s-manifests/components/values/gleaner-common.sh
. "${0%/*}/gleaner-common.sh"

export GLEANER_OVERLAY=1
gleaner_identify_cluster /run/gleaner-cluster/ca.crt
# The coordinator's options tell a worker whether the items have columns, and whether to wait for an update.
GLEANER_COMPOSE_FILL_OPTIONS=$(gleaner_expand FILL_OPTIONS) || exit
export GLEANER_COMPOSE_FILL_OPTIONS
gleaner_options=$(gleaner_expand WORKER_OPTIONS) || exit
gleaner_defaults=$(gleaner_quote "$@")
eval "set -- $gleaner_options"
# The command is one argument, so the worker runs it in a shell and quotes each item for that shell.
exec /bin/sh /opt/gleaner/worker-in-any-image "--overlay-defaults=$gleaner_defaults" "--job=$gleaner_job" "$@" \
  ${gleaner_command:+-- "$gleaner_command"}
