# Functions for the scripts beside this one. Their folder, /job, is the Job's ConfigMap, with a file for each value. The scripts
# only expand the options. Gleaner reads them, and adds the defaults that they do not replace.
# The variables' names begin with gleaner_, so that they do not overwrite variables of the image that commands inherit.
# shellcheck shell=sh disable=SC2034 # the other scripts use the variables

gleaner_value() {
  [ ! -e "$gleaner_values/$1" ] || cat "$gleaner_values/$1"
}

# Prints the arguments, quoted for eval.
gleaner_quote() {
  for gleaner_word; do
    printf "'"
    while [ "${gleaner_word#*\'}" != "$gleaner_word" ]; do
      printf '%s' "${gleaner_word%%\'*}'\\''"
      gleaner_word=${gleaner_word#*\'}
    done
    printf "%s' " "$gleaner_word"
  done
}

# Prints the words of the value named $1, which this shell splits and expands, quoted for eval.
gleaner_expand() {
  gleaner_text=$(gleaner_value "$1" | tr '\n' ' ')
  (set -f && eval "gleaner_quote $gleaner_text") || {
    printf '%s\n' "gleaner: $1 is not a list of options. Quote its words as you would in a shell: $gleaner_text" >&2
    exit 2
  }
}

# Tells Gleaner which cluster this is, by a line of the signature of the first certificate in the file $1.
gleaner_identify_cluster() {
  [ -r "$1" ] || return 0
  gleaner_last=
  while read -r gleaner_line && [ "${gleaner_line#-----END}" = "$gleaner_line" ]; do
    export GLEANER_OVERLAY_AUTHORITY="$gleaner_last"
    gleaner_last=$gleaner_line
  done <"$1"
}

# Finds what a coordinator takes from the top folder of the volume, which is its working folder, and from the Secret.
gleaner_prepare_coordinator() {
  # An overlay without ITEMS uses the list of run-job --items.
  gleaner_list=$gleaner_values/ITEMS
  [ -e "$gleaner_list" ] || [ ! -e "$gleaner_job.items" ] || gleaner_list=$PWD/$gleaner_job.items

  # The first pod on the volume gives the installation its id.
  if [ -z "${GLEANER_OVERLAY_INSTALLATION-}" ]; then
    (set -C && cat /proc/sys/kernel/random/uuid >.installation) 2>/dev/null
    GLEANER_OVERLAY_INSTALLATION=$(cat .installation 2>/dev/null)
    export GLEANER_OVERLAY_INSTALLATION
  fi
  gleaner_identify_cluster /var/run/secrets/kubernetes.io/serviceaccount/ca.crt

  gleaner_file=$(dirname "${GLEANER_BROKER_FILE-}")/from-broker
  [ ! -e "$gleaner_file" ] || export GLEANER_COMPOSE_FROM_BROKER_FILE="$gleaner_file"
}

# Runs gleaner with the given arguments in the folder $1 of the volume, which also holds its state. Its exit code is returned, and
# recorded in .state/exit-code for k8s-manifests/fetch.
gleaner_coordinate() {
  mkdir -p "$1/.state" && cd "$1" && rm -f .state/exit-code || exit 1
  shift
  # A signal that arrives before the process id is known is passed on afterwards.
  gleaner_early_signal=
  trap 'gleaner_early_signal=yes' TERM
  XDG_STATE_HOME=$PWD/.state gleaner "$@" &
  gleaner_process=$!
  trap 'gleaner_signalled=yes; kill -TERM "$gleaner_process"' TERM
  [ -z "$gleaner_early_signal" ] || kill -TERM "$gleaner_process"
  gleaner_signalled=yes
  while [ -n "$gleaner_signalled" ]; do
    gleaner_signalled=
    wait "$gleaner_process"
    gleaner_code=$?
  done
  trap - TERM
  echo "$gleaner_code" >.state/exit-code || exit 1
  return "$gleaner_code"
}

gleaner_values=${0%/*}
# shellcheck source=k8s-manifests/components/values/gleaner-release.sh
. "$gleaner_values/gleaner-release.sh"
gleaner_require_release "Check the images that the Job's overlay names."
gleaner_job=$(gleaner_value JOB)
gleaner_command=$(gleaner_value COMMAND)
