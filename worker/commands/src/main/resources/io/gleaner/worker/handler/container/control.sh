# Signals or removes a worker's containers. The worker, its guard and whoever has seen the worker die all run it.
# Arguments: a signal's name or REMOVE, and a container's number or nothing for all. REMOVE succeeds only if no command can run any more.
# ControlScript.java puts these definitions before it:
#
#   engine    the path of docker or podman; empty for Apptainer, which keeps no list of containers
#   worker    the worker's id
#   visible   "yes" if the containers' processes are in this system's /proc
# shellcheck shell=sh disable=SC2154,SC2046,SC2086,SC2013,SC3013 # lists are split on purpose, and every shell has -ef
action=$1
number=${2:-}
folder=${0%/*}
cd "$folder" || exit 0

# Prints the pids of the containers' first processes.
first_processes() {
  for file in $(grep -lsF "GLEANER_CONTAINER=gleaner-$worker-$number" /proc/[0-9]*/environ); do
    process=${file%/environ}
    if [ ! "$process/ns/pid" -ef /proc/self/ns/pid ] &&
      tr '\0' '\n' <"$file" | grep -qx "GLEANER_CONTAINER=gleaner-$worker-${number:-[0-9]*}"; then
      echo "${process#/proc/}"
    fi
  done
}

signal_processes() {
  firsts=$(first_processes)
  kill "-$1" $firsts
  [ "$1" != KILL ] || return 0
  for process in /proc/[0-9]*; do
    for first in $firsts; do
      if [ "$process/ns/pid" -ef "/proc/$first/ns/pid" ]; then
        kill "-$1" "${process#/proc/}"
        break
      fi
    done
  done
}

# Prints the ids of the containers, and fails if the engine does not answer.
listed() {
  [ -z "$engine" ] || "$engine" ps -aq --filter "label=gleaner.worker=$worker" ${number:+--filter "label=gleaner.container=$number"}
}

signal_inside() { # container, signal
  "$engine" exec "$1" /bin/sh -c "kill -$2 1 -1"
}

signal_through_engine() {
  for file in $started; do
    name=gleaner-$worker-${file%/started}
    case $1 in
      KILL) "$engine" kill "$name" ;;
      # After the engine's own pause, a kill would let the processes run for a moment.
      STOP) signal_inside "$name" STOP || "$engine" kill "$name" ;;
      # A container must not wake up while the worker's KILL is on its way through the engine.
      CONT) [ -e "$folder/${file%/started}/killed" ] || signal_inside "$name" CONT ;;
      *) signal_inside "$name" "$1" ;;
    esac &
  done
  wait
}

signal() {
  if [ -n "$visible" ]; then signal_processes "$1"; else signal_through_engine "$1"; fi
}

remove() {
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    signal KILL
    if ids=$(listed) && [ -z "$ids$(first_processes)" ]; then return 0; fi
    [ -z "$ids" ] || "$engine" rm -f $ids
    sleep 0.1 || sleep 1
  done
  # Without the engine, only the files and /proc can show that nothing runs.
  [ -z "$started" ] || { [ -n "$visible" ] && [ -z "$(first_processes)" ]; }
}

# A container that is still being created looks at these files before it runs its command.
case $action in
  STOP) true >paused ;;
  CONT) rm -f paused ;;
  *) rm -f ./${number:-*}/allowed ;;
esac
# A worker that has just thawed may start another container before it knows that it is late.
if [ "$action$number" = KILL ]; then true >paused; fi
set -- ./${number:-*}/
[ -d "$1" ] || exit 0
started=$(ls -- ${number:-*}/started)
# The guard may delete the folder meanwhile.
cd /
if [ "$action" = REMOVE ]; then remove; else signal "$action"; fi
