#!/bin/bash
# Items find this script as "srun" on their PATH. It keeps their steps within the item's node and share. Left to itself,
# srun would wait until it has the whole allocation, and might choose another node of it.
prolog=gleaner-task-prolog
while read -r srun && [[ -e ${srun%/*}/$prolog ]]; do :; done < <(type -ap srun)
[[ -n $srun ]] || { echo "srun: command not found" >&2; exit 127; }
# A job that an item has submitted inherits the PATH.
[[ -n $SLURM_JOB_ID && $SLURM_JOB_ID == "$GLEANER_SLURM_JOB" ]] || exec "$srun" "$@"

# Slurm knows nothing of the shares, and could confine all overlapping steps to the same CPUs and GPUs. So the options
# that select some are left out, and the task prolog tells the tasks which are theirs.
given=("$@")
options=()
exclusive=
task_cpus=
while [[ $1 == -?* && $1 != -- ]]; do
  option=$1
  shift
  case $option in
    -[cDeGiJmnNoptwx]) option+=$1; shift ;;
    --cpus-per-task | --gres | --gpus | --gpus-per-node | --gpus-per-task | --ntasks | --nodes | --mem | --mpi)
      option+="=$1"; shift ;;
  esac
  case $option in
    --exclusive) exclusive=yes ;;
    -c* | --cpus-per-task=*) task_cpus=${option//[!0-9]/} ;;
    --exact | -G* | --gpus* | --gres=gpu*) ;;
    *) options+=("$option") ;;
  esac
done

if [[ -n $exclusive ]]; then
  # The script wants Slurm to divide the allocation.
  set -- "${given[@]}"
  unset SLURM_OVERLAP
else
  set -- "${options[@]}" "$@"
  export SLURM_CPU_BIND=none SLURM_TASK_PROLOG=${SLURM_TASK_PROLOG:-${0%/*}/$prolog}
  export GLEANER_STEP_CPUS=${SLURM_CPUS_PER_TASK:-${GLEANER_CPUS:-1}} GLEANER_TASK_CPUS=$task_cpus GLEANER_STEP_GPUS=
  for name in {CUDA,ROCR,HIP}_VISIBLE_DEVICES; do
    if [[ -n ${!name+set} ]]; then line="export $name=${!name}"; else line="unset $name"; fi
    GLEANER_STEP_GPUS+=$line$'\n'
  done
fi
unset {SLURM,SRUN}_CPUS_PER_TASK SLURM_MEM_PER_{CPU,GPU} SLURM_CPU_BIND_{TYPE,LIST,VERBOSE}
# For a step, 0 means all of the job's memory without reserving any.
export SLURM_MEM_PER_NODE=${GLEANER_MEMORY_MB:-0}

# The tasks are not among the item's processes, and would survive if srun were killed with those.
mark=GLEANER_STEP=$SLURM_JOB_ID.$$
# shellcheck disable=SC2016 # the inner shell expands its arguments
exec 19> >(exec setsid bash -c '
  read -r
  while kill -0 "$1"; do sleep 0.1; done
  kill -KILL $(grep -lszxF "$2" /proc/[0-9]*/environ | cut -d / -f 3)' end-step $$ "$mark" &>/dev/null)
export "${mark?}"
exec "$srun" --nodes=1 --nodelist="$SLURMD_NODENAME" "$@"
