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

# Prints the first night other than $1 whose message log may have messages that have neither succeeded nor failed.
unfinished_night() {
  for state in "$top"/*/.state; do
    folder=${state%/.state}
    if [ "$folder" = "$top/$1" ] || [ ! -e "$state/on-servers" ] || [ -e "$state/settled" ] || grep -qsx 0 "$state/exit-code"; then
      continue
    fi
    if find "$folder" -maxdepth 2 -type f -exec head -qc 23 {} + | grep -qaF '{"event":"message-log"'; then
      # The count is 3 if the Job is sealed and none of its items is left.
      [ "$(XDG_STATE_HOME=$state gleaner status --await-servers=2m -o json "$(cat "$state/on-servers")" 2>/dev/null </dev/null |
        grep -cE '^  "(total" : [0-9]+|(waiting|running)" : 0),')" = 3 ] || { echo "${folder##*/}" && return; }
    fi
    : >"$state/settled"
  done
}

gleaner_options=$(gleaner_expand FILL_OPTIONS && gleaner_expand WORKER_OPTIONS) || exit
gleaner_prepare_coordinator

# --new-command and --redo-all count until a night has ended with them.
accepted=$top/.state/accepted is_accepted=''
options=$(gleaner_value FILL_OPTIONS && gleaner_value WORKER_OPTIONS)
if [ -e "$accepted" ] && [ "$(cat "$accepted")" = "$options" ]; then
  echo "gleaner: --new-command and --redo-all count for one night, and are now ignored. To use them once more, run: k8s-manifests/run-in-cluster -n ${GLEANER_OVERLAY_NAMESPACE:-gleaner} rm $accepted" >&2
  is_accepted=yes
else
  rm -f "$accepted"
fi

# The plan sets the two variables, and the options of the run as this script's arguments.
gleaner_continues=false gleaner_accepts=false
set -- "$@" "--parallelism=$(gleaner_value PARALLELISM)"
export GLEANER_OVERLAY=nightly
plan=$(gleaner overlay-plan-night "--values=$gleaner_values" "--options=$gleaner_options" ${is_accepted:+--accepted} \
  "--defaults=$(gleaner_quote "--items=$gleaner_list" "$@")") || exit
eval "$plan"

unfinished=
case " $* " in *" --from-queue"[\ =]*) unfinished=$(unfinished_night "$(name_of_night)") ;; esac

if [ -n "$unfinished" ]; then
  night=$unfinished name=$(cat "$top/$unfinished/.state/on-servers")
  echo "gleaner: the message log of job $name, in the folder $gleaner_job/$night, may have messages that have not run. This night continues that Job." >&2
  "$gleaner_continues" || set -- "$@" --update
  "$gleaner_accepts" || set -- "$@" --new-command
  gleaner_accepts=false
elif "$gleaner_continues"; then
  night=. name=$gleaner_job
else
  night=$(name_of_night)
  name=$gleaner_job-$night
  mkdir -p "$top/$night/.state" && echo "$name" >"$top/$night/.state/on-servers" || exit 1
fi
mkdir -p "$top/.state" && echo "$night" >"$top/.state/latest" || exit 1

gleaner_coordinate "$top/$night" run --on=kubernetes "--job=$name" "$@" ${gleaner_command:+-- "$gleaner_command"}
code=$?
case $code in 0 | 3) ! "$gleaner_accepts" || printf '%s\n' "$options" >"$accepted" ;; esac
[ "$code" != 0 ] || delete_old_nights
exit "$code"
