#!/bin/sh
# Fills the Job, and collects its results and files in the subfolder JOB. The arguments are default options.
# shellcheck source=k8s-manifests/components/values/gleaner-common.sh
. "${0%/*}/gleaner-common.sh"

gleaner_read_options FILL_OPTIONS
gleaner_add_list
gleaner_add_defaults "$@"
eval "set -- $gleaner_options"
# A nightly Job of this name would lead fetch to its last night.
rm -f "$gleaner_job/.state/latest"
gleaner_coordinate "$gleaner_job" fill "--job=$gleaner_job" --follow --on=kubernetes "$@"
