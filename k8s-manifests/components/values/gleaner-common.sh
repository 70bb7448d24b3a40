# Functions for the scripts beside this one. Their folder, /job, is the Job's ConfigMap, with a file for each value.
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

# Adds the options of the value named $1 to gleaner_options. They are split as a shell splits words.
gleaner_read_options() {
  gleaner_text=$(gleaner_value "$1" | tr '\n' ' ')
  gleaner_words=$(set -f && eval "gleaner_quote $gleaner_text") || {
    echo "gleaner: $1 is not a list of options. Quote its words as you would in a shell: $gleaner_text" >&2
    exit 2
  }
  gleaner_options="$gleaner_options $gleaner_words"
}

# Succeeds if gleaner_options has one of the given options.
gleaner_has() {
  for gleaner_option; do
    case $gleaner_options in *" '$gleaner_option' "* | *" '$gleaner_option="*) return 0 ;; esac
  done
  return 1
}

# Adds each argument, which has the form --name or --name=value, unless gleaner_options already has that option.
gleaner_add_defaults() {
  for gleaner_default; do
    if [ "${gleaner_default%%=*}" = --results ] && gleaner_has --discard-results; then continue; fi
    gleaner_has "${gleaner_default%%=*}" || gleaner_options="$gleaner_options $(gleaner_quote "$gleaner_default")"
  done
}

# Adds the default source of the items. A queue is on the broker that the Secret's key from-broker names, if it has that key.
gleaner_add_list() {
  if gleaner_has --from-queue; then
    gleaner_file=$(dirname "${GLEANER_BROKER_FILE-}")/from-broker
    [ -n "${GLEANER_FROM_BROKER-}" ] || [ ! -e "$gleaner_file" ] || gleaner_add_defaults "--from-broker-file=$gleaner_file"
  else
    gleaner_has -a --csv || gleaner_add_defaults "--items=$gleaner_values/ITEMS"
  fi
}

# Runs gleaner with the given arguments in the folder $1 of the volume, which also holds its state. Its exit code is returned, and
# recorded in .state/exit-code for k8s-manifests/fetch.
gleaner_coordinate() {
  mkdir -p "$1/.state" && cd "$1" && rm -f .state/exit-code || exit 1
  shift
  XDG_STATE_HOME=$PWD/.state gleaner "$@" &
  gleaner_process=$!
  trap 'gleaner_signalled=yes; kill -TERM "$gleaner_process"' TERM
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
gleaner_job=$(gleaner_value JOB)
gleaner_command=$(gleaner_value COMMAND)
gleaner_options=
