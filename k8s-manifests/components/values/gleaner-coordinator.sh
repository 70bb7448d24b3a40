#!/bin/sh
# Fills the Job, and collects its results and files in the subfolder JOB. The arguments are default options.
# shellcheck source=k8s-manifests/components/values/gleaner-common.sh
. "${0%/*}/gleaner-common.sh"

export GLEANER_OVERLAY=1
gleaner_options=$(gleaner_expand FILL_OPTIONS) || exit
gleaner_prepare_coordinator
# The workers' options are meant for the shell of their own pods, so they are not expanded here.
GLEANER_COMPOSE_WORKER_OPTIONS=$(gleaner_value WORKER_OPTIONS)
export GLEANER_COMPOSE_WORKER_OPTIONS GLEANER_COMPOSE_FILL_OPTIONS="$gleaner_options" GLEANER_COMPOSE_COMMAND="$gleaner_command"
gleaner_defaults=$(gleaner_quote "--items=$gleaner_list" "$@")
eval "set -- $gleaner_options"
# A nightly Job of this name would lead fetch to its last night.
rm -f "$gleaner_job/.state/latest"
gleaner_coordinate "$gleaner_job" fill "--overlay-defaults=$gleaner_defaults" "--job=$gleaner_job" --follow --on=kubernetes "$@"
