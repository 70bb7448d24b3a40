#!/bin/sh
# Becomes a worker of the Job. The arguments are default options.
# shellcheck source=k8s-manifests/components/values/gleaner-common.sh
. "${0%/*}/gleaner-common.sh"

# Gleaner words its advice for an overlay. Unlike an option, the variable is ignored by an older image.
export GLEANER_OVERLAY=1

# A command gets the columns of a table as it would from gleaner run, even if it also has {}.
gleaner_read_options FILL_OPTIONS
gleaner_columns=
! gleaner_has --csv --colsep --header || gleaner_columns=${gleaner_command:+--columns}

gleaner_options=
gleaner_read_options WORKER_OPTIONS
gleaner_has --handler --python || gleaner_add_defaults ${gleaner_columns:+"$gleaner_columns"}
gleaner_add_defaults "$@"
# Only the coordinator has the volume.
! gleaner_has --output || gleaner_add_defaults --send-output
# With --update or --redo-all among these options, a worker waits for the new Job instead of ending with the old one, as under compose.
GLEANER_COMPOSE_FILL_OPTIONS="$(gleaner_value FILL_OPTIONS) ${GLEANER_START_OPTIONS-}"
export GLEANER_COMPOSE_FILL_OPTIONS
eval "set -- $gleaner_options"
# The command is one argument, so the worker runs it in a shell and quotes each item for that shell.
exec /bin/sh /opt/gleaner/worker-in-any-image "--job=$gleaner_job" "$@" ${gleaner_command:+-- "$gleaner_command"}
