#!/bin/sh
# Runs one night's Job in the subfolder JOB/NIGHT, and deletes older complete nights from the servers. The arguments are default
# options. With --refresh or --update, all nights continue one Job, in the subfolder JOB.
# shellcheck source=k8s-manifests/components/values/gleaner-common.sh
. "${0%/*}/gleaner-common.sh"

kept_nights=3
top=$PWD/$gleaner_job

# Prints a name that a pod shares with its replacements and with no other: the scheduled time in UTC, which the name of the
# Kubernetes Job has in minutes, or a part of the uid of a Job that was created by hand.
name_of_night() {
  case ${KUBERNETES_JOB#"$gleaner_job-nightly-"} in
    "$KUBERNETES_JOB" | *[!0-9]* | 0*) echo "manual-${KUBERNETES_JOB_UID%%-*}" ;;
    *) date -u -d "@$((${KUBERNETES_JOB##*-} * 60))" +%Y%m%d-%H%M ;;
  esac
}

# A night's .state/on-servers names its Job for as long as the servers have it. Its results, files and message log stay.
delete_old_nights() {
  find "$top" -mindepth 3 -maxdepth 3 -path '*/.state/on-servers' -printf '%T@ %h\n' | sort -rn | while read -r _ state; do
    ! grep -qsx 0 "$state/exit-code" || echo "$state"
  done | tail -n "+$((kept_nights + 1))" | while read -r state; do
    old=$(cat "$state/on-servers")
    if XDG_STATE_HOME=$state gleaner delete --ignore-not-found "$old" </dev/null; then
      rm "$state/on-servers"
    else
      echo "gleaner: job $old stays on the servers; the next night tries again to delete it." >&2
    fi
  done
}

# Succeeds if the file $1 is the value of one of the following options.
is_given_with() {
  given=$1
  shift
  for option; do
    case $gleaner_options in *"'$option' '$given'"* | *"'$option=$given'"*) return 0 ;; esac
  done
  return 1
}

# Succeeds if the workers use the file $1 of the ConfigMap: the command, their options or one of the files in $used names it. A name
# counts without its extension too, as in an import. A refresh takes each sent file for code, so no other file may be sent.
is_for_workers() {
  case $gleaner_command in *"$1"*) return 0 ;; esac
  base=${1##*/}
  case $base in
    JOB | ITEMS | COMMAND | PARALLELISM | SCHEDULE | FILL_OPTIONS | WORKER_OPTIONS) return 1 ;;
    gleaner-common.sh | gleaner-coordinator.sh | gleaner-nightly.sh | gleaner-worker.sh) return 1 ;;
  esac
  ! is_given_with "$1" -a --items --csv --pod-template || return 1
  stem=${base%.*}
  # shellcheck disable=SC2086 # the keys of a ConfigMap have no spaces
  (cd "$gleaner_values" && grep -qswF -- "${stem:-$base}" COMMAND WORKER_OPTIONS $used)
}

gleaner_read_options FILL_OPTIONS
gleaner_read_options WORKER_OPTIONS
gleaner_add_list
gleaner_add_defaults "$@" "--parallelism=$(gleaner_value PARALLELISM)"
eval "set -- $gleaner_options"

# These two options are meant for one run. In every night, they would hide each later change or repeat all work.
accepted=$top/.state/accepted
options=$(gleaner_value FILL_OPTIONS && gleaner_value WORKER_OPTIONS)
if [ -e "$accepted" ] && [ "$(cat "$accepted")" = "$options" ]; then
  echo "gleaner: --new-command and --redo-all count for one night, and are now ignored. To use them once more, run: k8s-manifests/run-in-cluster -n ${GLEANER_OVERLAY_NAMESPACE:-gleaner} rm $accepted" >&2
  for option; do
    shift
    case $option in --new-command | --redo-all) ;; *) set -- "$@" "$option" ;; esac
  done
else
  rm -f "$accepted"
fi

for option in ${GLEANER_START_OPTIONS-}; do
  case " $* " in *" $option "*) ;; *) set -- "$@" "$option" ;; esac
done

# These workers do not mount the ConfigMap, so they are sent its files. The copies are side by side, but not in /job.
used='' found=yes
while [ -n "$found" ]; do
  found=
  for file in "$gleaner_values"/* "$gleaner_values"/.[!.]*; do
    case "$used " in *" ${file##*/} "*) continue ;; esac
    if [ -f "$file" ] && is_for_workers "$file"; then
      used="$used ${file##*/}" found=yes
      is_given_with "$file" --send || set -- "$@" "--send=$file"
    fi
  done
done

if gleaner_has --refresh --update; then
  night=. name=$gleaner_job
else
  night=$(name_of_night)
  name=$gleaner_job-$night
  mkdir -p "$top/$night/.state" && echo "$name" >"$top/$night/.state/on-servers" || exit 1
fi
mkdir -p "$top/.state" && echo "$night" >"$top/.state/latest" || exit 1

gleaner_coordinate "$top/$night" run --on=kubernetes "--job=$name" "$@" ${gleaner_command:+-- "$gleaner_command"}
code=$?
case $code in 0 | 3) ! gleaner_has --new-command --redo-all || echo "$options" >"$accepted" ;; esac
[ "$code" != 0 ] || delete_old_nights
exit "$code"
