#!/bin/bash
# Runs one Gleaner worker in a Slurm allocation: allocation.sh FOLDER WORKER [step]
#
# The script and its arguments are visible to Slurm's administrators, so everything else is in the private FOLDER:
#   broker, ledger   the URIs of the servers; there is no broker if the ledger is the run's own
#   addresses        if the ledger is the run's own: a line "HOST PORT" for each address of the coordinator
#   margin           if the run ends before the time limit of its own job: by how many seconds
#   handover         empty, or "JOB TIME" while the run's batch job is requeued and is awaited until that time
#   time-left.sh     asks Slurm how long this job has left
#   bin              holds the srun that items use
#   work             identifies what the workers do, for a resumed run that may adopt them
#   WORKER.request   the worker's slots and size, for such a run
#   WORKER.job       the id of the worker's batch job
#   WORKER.times     the job's start and end, as Slurm last told the run; a change makes the worker ask Slurm
#   WORKER.command   the working folder and then the worker's command line, each word ending with a NUL byte
#   WORKER.variables if the worker needs any: each NAME=VALUE for its environment, ending with a NUL byte
#   WORKER.no-gpus   exists if the worker must leave the items that need GPUs to others
#   WORKER.status    receives one line for each event: time SECONDS, started NODE, unreachable, reached, signalled, exit CODE
#   WORKER.log       receives the worker's output
#   WORKER.message   receives the worker's reason for exiting
# With "step", srun runs the script, and the end of standard input stops the worker.
folder=$1
files=$1/$2
mode=${3:-batch}
temporary=/tmp/gleaner-$2

report() { echo "$*" >>"$files.status"; }

finish() {
  report "exit $1"
  # Stopping before the Job has ended is ordinary, so Slurm should record it as COMPLETED.
  exit $(($1 == 75 ? 0 : $1))
}

refuse() {
  echo "gleaner: $1" >&2
  finish 2
}

# The run is over if its files are gone. A requeued job must not start a second worker with the same id.
[[ -f $files.command && ! -s $files.status ]] || exit 0
# Output that went through srun could reach the log after the exit is reported.
[[ $mode == batch ]] || exec >>"$files.log" 2>&1

worker=
signalled=
stop() {
  [[ -n $signalled ]] || report signalled
  signalled=yes
  [[ -z $worker ]] || kill -TERM "$worker" 2>/dev/null
}
trap stop TERM INT HUP USR1 USR2

node=${SLURMD_NODENAME:-$HOSTNAME}
# The run may have been killed before it could write the id.
[[ $mode == step || -s $files.job ]] || echo "$SLURM_JOB_ID" >"$files.job"
report "time $(date +%s)"
report "started $node"

words=()
while IFS= read -r -d '' word; do words+=("$word"); done <"$files.command"
cd -- "${words[0]}" 2>/dev/null ||
  refuse "the folder ${words[0]} does not exist on $node. Start the run in a folder that the nodes share."

# The run's Java may be missing here, or be built for another architecture.
find_java() {
  local each
  "${words[1]}" -fullversion &>/dev/null && echo "${words[1]}" && return
  while read -r each; do
    [[ $("$each" -fullversion 2>&1) =~ version\ \"([0-9]+) ]] && ((BASH_REMATCH[1] >= 25)) && echo "$each" && return
  done < <(echo "${JAVA_HOME:-/usr}/bin/java"; type -ap java)
  return 1
}
java=$(find_java) ||
  refuse "${words[1]} is missing or cannot run on $node ($(uname -m)), which has no Java 25 or later in JAVA_HOME or on the PATH. Add one for that node to the PATH, or install a release of Gleaner, which includes Java, in a folder that the nodes share."
words=("$java" "${words[@]:2}")
for ((i = 1; i < ${#words[@]}; i++)); do
  [[ ${words[i]} != -cp || -e ${words[i + 1]%%:*} ]] ||
    refuse "${words[i + 1]} does not exist on $node. Install Gleaner in a folder that the nodes share."
done

words+=("--host=$node" "--slurm-files=$files")
if [[ -f $files.variables ]]; then
  while IFS= read -r -d '' word; do export "${word?}"; done <"$files.variables"
fi
if [[ -f $files.no-gpus ]]; then
  export CUDA_VISIBLE_DEVICES=
  unset HIP_VISIBLE_DEVICES ROCR_VISIBLE_DEVICES
fi

# Succeeds if Slurm says that this job has ended, or no longer knows it.
has_ended() {
  [[ $(timeout 20 squeue --noheader --states=all --jobs="$1" --format=%T 2>&1) =~ CANCELLED|COMPLETED|FAIL|TIMEOUT|Invalid\ job ]]
}

# An allocation that starts while its run is requeued waits for it.
waited=0
while read -r run_job until <"$folder/handover" && (($(date +%s) < until)); do
  [[ -z $signalled && -f $files.command ]] || finish 75
  if ((++waited % 30 == 0)) && has_ended "$run_job"; then break; fi
  sleep 2
done

# Tries all addresses of the run at once, and sets "first" to the first that answers.
probe() {
  # shellcheck disable=SC2016 # the inner shell expands its arguments
  read -r first < <(
    while read -r host port; do
      timeout 10 bash -c ': <>"/dev/tcp/$1/$2" && if [[ $1 == *:* ]]; then echo "[$1]:$2"; else echo "$1:$2"; fi' \
        probe "$host" "$port" 2>/dev/null &
    done <"$folder/addresses"
  )
}

if [[ -f $folder/addresses ]]; then
  if ! probe; then
    # The run may be cut off, or be resumed at another address, so it gets three minutes.
    report unreachable
    deadline=$((SECONDS + 180))
    while [[ -z $first ]]; do
      sleep 1
      [[ -z $signalled && -f $files.command ]] || finish 75
      ((SECONDS < deadline)) || finish 1
      probe
    done
    report reached
  fi
  # The worker prefers the address at the front of its list.
  GLEANER_LEDGER=$(<"$folder/ledger")
  GLEANER_LEDGER=${GLEANER_LEDGER/@/@$first,}
  # A URI with several hosts must escape the brackets of IPv6 addresses.
  GLEANER_LEDGER=${GLEANER_LEDGER//\[/%5B}
  GLEANER_LEDGER=${GLEANER_LEDGER//]/%5D}
  GLEANER_BROKER=$GLEANER_LEDGER
else
  GLEANER_BROKER=$(<"$folder/broker")
  GLEANER_LEDGER=$(<"$folder/ledger")
fi
# The worker gives its commands the saved value back (see CallerEnvironment).
export GLEANER_SAVED_GLEANER_TERMINATION_LOG=${GLEANER_TERMINATION_LOG+=$GLEANER_TERMINATION_LOG}
export GLEANER_BROKER GLEANER_LEDGER GLEANER_TERMINATION_LOG=$files.message

# Steps share the allocation, and get their caller's environment even after sbatch --export=NONE. The worker sets
# SLURM_CPUS_PER_TASK for each item, and srun refuses a SLURM_TRES_PER_TASK that contradicts it.
export SLURM_OVERLAP=1 SLURM_EXPORT_ENV=ALL GLEANER_SLURM_JOB=$SLURM_JOB_ID PATH
unset SLURM_TRES_PER_TASK

# Slurm sets the variable from version 23.02 on, and never updates it.
left=$("$BASH" "$folder/time-left.sh") || left=$((${SLURM_JOB_END_TIME:-0} - $(date +%s)))
((left <= 0)) || words+=("--time-limit=${left}s")

# Items share the CPUs that Slurm has granted, even if the node's kernel shows fewer than the site has configured.
if [[ $mode == batch && -n $SLURM_CPUS_ON_NODE && -z $GLEANER_WORKER_CPUS &&
  ${words[*]} == *" --item-cpus="* && ${words[*]} != *" --worker-cpus="* ]]; then
  words+=("--worker-cpus=$SLURM_CPUS_ON_NODE")
fi

[[ -z $signalled ]] || finish 75
# Without job control, the shell would make the worker and its commands ignore SIGINT and SIGQUIT.
set -m
PATH=$folder/bin:$PATH "${words[@]}" </dev/null &
worker=$!
set +m
[[ -z $signalled ]] || stop

watcher=
if [[ $mode == step ]]; then
  { read -r; kill -TERM $$; } <&0 &
  watcher=$!
  disown "$watcher"
elif [[ ${words[*]} == *" --warn-signal="* ]]; then
  # When the grace time of a preemption begins, Slurm signals only the job's steps. This idle step passes that on.
  exec 9> >(
    unset SLURM_MEM_PER_{CPU,GPU}
    SLURM_MEM_PER_NODE=0 srun --overlap --export=ALL --job-name=preemption --ntasks=1 --gres=none cat &>/dev/null
    (($? != 143)) || kill -TERM $$ 2>/dev/null
  )
fi

# A signal interrupts the wait, so wait until the worker is really gone.
while wait "$worker"; code=$?; kill -0 "$worker" 2>/dev/null; do :; done 2>/dev/null
((code <= 128)) || { wait "$worker"; code=$?; } 2>/dev/null
worker=
[[ -z $watcher ]] || kill -KILL "$watcher" 2>/dev/null
# The report frees the worker's items, and Slurm may then kill its guard, so containers must be gone first (see ContainerControl).
while [[ -f $temporary/containers/control && -O $temporary && ! -L $temporary ]] &&
  ! /bin/sh "$temporary/containers/control" REMOVE </dev/null &>/dev/null; do
  sleep 1
done
finish "$code"
