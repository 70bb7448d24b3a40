# What the scripts of ContainerContractE2E have in common. They run as an ordinary user, with the variables engine and image.
# shellcheck shell=bash disable=SC2154,SC2016
set -eum
exec 2>>err
export XDG_STATE_HOME=$PWD/../state
trap 'kill $(jobs -p) 2>/dev/null || true' EXIT
options=(--container "$image" --container-engine "$engine")

run() { gleaner run "${options[@]}" "$@"; }

await() {
  until eval "$1"; do
    ((SECONDS < 300)) || { echo "gave up waiting for: $1" >&2 && exit 1; }
    sleep 0.2
  done
}

# This program ignores SIGTERM. Its ticks come from a process that has left its group and its environment.
stubborn='
  trap "" TERM
  echo "$GLEANER_WORKER" >>workers
  setsid env -i /bin/sh -c "trap \"\" USR1; until [ -e end ]; do echo $GLEANER_FENCING_TOKEN >>ticks; sleep 0.2; done" "$PWD/ticker" &
  trap "echo warned >>warnings" USR1
  until [ -e end ]; do sleep 0.2; done'

attempts() { sort -u ticks | wc -l; }

# Starts the stubborn program, and sets pid to that of the run.
begin() {
  touch ticks
  gleaner run "${options[@]}" --job stubborn "$@" -- sh -c "$stubborn" {} ::: item &
  pid=$!
  await '(($(attempts) > 0))'
}

first_worker() { pgrep -f -- "--id[ =]$(head -1 workers)( |$)"; }

containers() {
  pgrep -f "$PWD/ticker" || true
  [[ $engine == apptainer ]] || xargs -I @ "$engine" ps -aq --filter label=gleaner.worker=@ <workers
}

# Waits for the run. Attempts have overlapped if an older token follows a newer one.
verdict() {
  local code=0
  wait "$pid" || code=$?
  echo "exit $code, attempts $(attempts), left $(containers | wc -l), $(sort -nC ticks && echo no || echo an) overlap"
}
